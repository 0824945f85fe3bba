// In a run that stays within the protocol's model, no comparison of logs may raise an alarm.
import { expect, test } from 'vitest'
import { Random } from '../../base/random.ts'
import type { LogComparison, LogComparisonParts } from '../../members/log-comparison.ts'
import { MultiPaxosLogComparison } from '../../members/multi-paxos-log-comparison.ts'
import { RaftLogComparison } from '../../members/raft-log-comparison.ts'
import type { AnyNode, LogPosition } from '../../model/index.ts'
import type { MultiPaxos } from '../../protocols/multi-paxos/multi-paxos.ts'
import { Raft } from '../../protocols/raft/raft.ts'
import type { SimulatedNode } from '../../simulator/node/simulated-node.ts'
import { longUnless } from '../../testing/long-tier.ts'
import { scaled } from '../../testing/scaled.ts'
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
