// In a run that stays within the protocol's model, no comparison of logs may raise an alarm.

import { Random } from '@quorate/primitives/random'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { scaled } from '@quorate/primitives/testing/scaled'
import type { AnyNode, LogPosition } from '@quorate/protocol-api'
import type { LogComparison, LogComparisonParts } from '@quorate/protocols/members/log-comparison'
import { MultiPaxosLogComparison } from '@quorate/protocols/members/multi-paxos-log-comparison'
import { RaftLogComparison } from '@quorate/protocols/members/raft-log-comparison'
import type { MultiPaxos } from '@quorate/protocols/multi-paxos/multi-paxos'
import { Raft } from '@quorate/protocols/raft/raft'
import { expect, test } from 'vitest'
import type { SimulatedNode } from '../../simulation/node/simulated-node.ts'
import { campaignScenario } from '../campaign.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'

/** The longest delay spans several elections. */
const delaysMicros = [10, 10, 1_000, 1_000, 30_000, 1_000_000]

/** In these runs of Raft, a later leader overwrites an acknowledged entry, or the first entry of a term. */
const rareSeeds = [920, 1383, 1609, 1733]

/** Gives a simulated host the commit index that a real host saves, with the least lag that is allowed. */
function saveCommitIndexOf(host: SimulatedNode): void {
  let saved = 0
  let pending: { position: LogPosition; index: number }[] = []
  Object.defineProperties(host, {
    saveCommitIndex: {
      value: (index: number) => pending.push({ position: host.disk.position, index }),
    },
    savedCommitIndex: {
      get: () => {
        saved = pending.findLast(({ position }) => position <= host.disk.position)?.index ?? saved
        pending = []
        return saved
      },
    },
  })
}

/** What a snapshot of the node would hold now. */
function stateOf(node: AnyNode | undefined) {
  if (node === undefined) return undefined
  if (node instanceof Raft) return { sessions: node.sessions, index: node.lastApplied }
  const { sessions, executedSlot } = node as MultiPaxos
  return { sessions, index: executedSlot }
}

function run(protocol: string, seed: number) {
  const experiment = new Experiment(planOf(campaignScenario(protocol, seed)))
  const { world: simulator } = experiment
  const random = new Random(seed)
  const later = (action: () => void) =>
    simulator.at(simulator.nowMicros + random.pick(delaysMicros), action)
  const comparisons = new Map<AnyNode, LogComparison<never>>()
  const alarms: string[] = []
  let replies = 0

  function comparisonOf(host: SimulatedNode): LogComparison<never> | undefined {
    const { node, self } = host
    if (node === undefined || comparisons.has(node)) return node && comparisons.get(node)
    const parts: LogComparisonParts<unknown> = {
      request: (peer, request, done) =>
        later(() => {
          const state = stateOf(simulator.hostOf(peer).node)
          if (state && comparisons.get(node)?.snapshotLacksRequests(state))
            alarms.push(`seed ${seed}: ${self} would refuse a snapshot of ${peer}`)
          const summary = comparisonOf(simulator.hostOf(peer))?.summaryFor(self, request)
          replies += Number(summary !== undefined)
          later(() => host.node === node && done(summary))
        }),
      deliver: () => {},
      peerLacksEntries: (peer) => alarms.push(`seed ${seed}: ${self} accuses ${peer}`),
      lacksOwnEntries: () => alarms.push(`seed ${seed}: ${self} takes itself for an old copy`),
    }
    const comparison =
      node instanceof Raft
        ? new RaftLogComparison(node, parts)
        : new MultiPaxosLogComparison(node as MultiPaxos, parts)
    return comparisons.set(node, comparison).get(node)
  }

  for (const host of simulator.hosts) {
    saveCommitIndexOf(host)
    // The node gets each message at once, so that logs can be compared all the time without slowing the cluster.
    host.accepts = (from, message) => {
      const comparison = comparisonOf(host)
      comparison?.forget(from)
      comparison?.receive(from, message as never)
      return true
    }
  }
  experiment.complete()
  return { alarms, replies, violation: simulator.violation }
}

for (const count of [12, scaled(60)])
  test.each(['raft', 'multi-paxos'])(
    `on %s, crashes and delays are never mistaken for lost entries, in the rare runs and ${count} others`,
    longUnless(count === 12),
    (protocol) => {
      const seeds = [...rareSeeds, ...Array.from({ length: count }, (_, index) => index + 1)]
      const runs = seeds.map((seed) => run(protocol, seed))
      expect(runs.flatMap(({ alarms }) => alarms)).toEqual([])
      expect(runs.flatMap(({ violation }) => violation ?? [])).toEqual([])
      expect(runs.reduce((sum, { replies }) => sum + replies, 0)).toBeGreaterThan(1_000)
    },
  )
