import { scaled } from '@quorate/primitives/testing/scaled'
import { campaignScenario, Experiment, planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'

/** A snapshot is almost always being written, so crashes and elections interrupt one. */
const slow = {
  raft: {
    snapshotMs: 150,
    snapshotEntries: 10,
    trailingEntries: 0,
    maxAppliedAtOnce: 3,
    batchWrites: 1,
  },
  'multi-paxos': { snapshotMs: 150, snapshotSlots: 10, trailingSlots: 0 },
}
const seeds = scaled(5)

test.for(Object.entries(slow))(
  '%s is correct under chaos with slow snapshots',
  ([name, parameters]) => {
    for (let seed = 1; seed <= seeds; seed += 1) {
      const scenario = campaignScenario(name, seed)
      const plan = planOf({ ...scenario, parameters: { ...scenario.parameters, ...parameters } })
      const { verdict, properties } = new Experiment(plan, { verifyFold: true })
        .complete()
        .report(0)
      const broken = properties.filter(({ held }) => !held)
      expect({ seed, verdict, broken }).toEqual({ seed, verdict: 'held', broken: [] })
    }
  },
)
