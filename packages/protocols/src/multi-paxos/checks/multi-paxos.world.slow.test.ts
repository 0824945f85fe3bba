import { scaled } from '@quorate/primitives/testing/scaled'
import {
  campaignScenario,
  Experiment,
  hunt,
  planOf,
  type Scenario,
} from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { multiPaxosMutants } from './multi-paxos.mutants.ts'

function run(scenario: Scenario): Experiment {
  return new Experiment(planOf(scenario), { verifyFold: true }).complete()
}

test('under chaos, Multi-Paxos keeps every property, and makes progress once the faults end', () => {
  // `campaign.slow.test.ts` has the first ten seeds, some of them in the long tier.
  for (let seed = 11; seed <= 10 + scaled(15); seed += 1) {
    const { verdict, properties } = run(campaignScenario('multi-paxos', seed)).report(0)
    const broken = properties.filter(({ held }) => !held)
    expect({ seed, verdict, broken }).toEqual({ seed, verdict: 'held', broken: [] })
  }
})

describe('in the steady state', () => {
  const messagesPerWrite = (nodes: number): number => {
    const { metrics } = run({
      protocol: 'multi-paxos',
      nodes,
      // An open-loop workload, so that clients act independently and writes do not share messages.
      rate: 100,
      for: '8s',
      parameters: { heartbeatMs: 900 },
    }).report(0)
    return metrics.messagesPerDecision ?? 0
  }

  test('the message count is linear in the number of nodes', () => {
    const [five, nine, seventeen] = [5, 9, 17].map(messagesPerWrite) as [number, number, number]
    expect(nine / five).toBeCloseTo(2, 0)
    expect(seventeen / nine).toBeCloseTo(2, 0)
  })
})

describe('chaos finds the planted bug', () => {
  // The others take hundreds of runs: the campaign and the exploration find them.
  const quick = multiPaxosMutants.filter(
    ({ name, foundBy }) =>
      foundBy !== 'check' && name !== 'lowest-ballot' && name !== 'read-before-recovery',
  )
  test.for(quick.map(({ name, breaks }) => [name, breaks] as const))('%s', ([name, breaks]) => {
    const { found } = hunt(`multi-paxos+${name}`, 100)
    const shown = found?.properties
      .filter(({ witness }) => witness)
      .map((property) => property.name)
    expect(breaks).toContain(shown?.[0])
  })
})
