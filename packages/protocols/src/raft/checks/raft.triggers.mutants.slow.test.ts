import type { NodeId, RequestId } from '@quorate/protocol-api'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { campaignScenario } from '@quorate/simulator/experiments/scenario/drawn-settings'
import { seedsStartingAt } from '@quorate/simulator/experiments/testing/known-seeds'
import { expect, test } from 'vitest'
import { Configuration, type RaftCommand, type RaftMessage } from '../raft.messages.ts'
import { Raft } from '../raft.ts'

// Unlike planted bugs, these bugs have no dedicated settings, so chaos alone must find them.

/** Single-server changes as published in 2014, without the fix of 2015. */
class ChangesBeforeCommittingInTerm extends Raft {
  override propose(command: RaftCommand, request: RequestId): void {
    const { termStart } = this
    if (command.kind === 'configure') this.termStart = 0
    super.propose(command, request)
    this.termStart = termStart
  }

  override transitionTo(voters: readonly NodeId[], learners: readonly NodeId[]) {
    const present = this.configuration.voters
    const changed = [...voters, ...present].filter(
      (node) => voters.includes(node) !== present.includes(node),
    )
    return { voters, learners, oldVoters: changed.length <= 1 ? [] : present }
  }
}

class SnapshotsLatestConfiguration extends Raft {
  override configurationAt(): Configuration {
    return Configuration(this.configuration)
  }
}

class AcceptsReadIndexFromBeforeRestart extends Raft {
  override receive(from: NodeId, message: RaftMessage): void {
    super.receive(
      from,
      message.kind === 'readIndexReply' ? { ...message, epoch: this.readEpoch } : message,
    )
  }
}

test.each([
  [
    ChangesBeforeCommittingInTerm,
    /^(electable logs are complete|leader completeness|election safety)/,
    115,
  ],
  [SnapshotsLatestConfiguration, /^snapshots match the log/, 22],
  [AcceptsReadIndexFromBeforeRestart, /^linearizability/, 132],
])('chaos finds %o within 500 runs', (node, property, knownSeed) => {
  let because: string | undefined
  for (const seed of seedsStartingAt(knownSeed, 500)) {
    const plan = { ...planOf(campaignScenario('raft', seed)), node }
    because = new Experiment(plan).complete().report(0).because
    if (because !== undefined) break
  }
  expect(because).toMatch(property)
})
