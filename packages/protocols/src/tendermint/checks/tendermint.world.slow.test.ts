import { scaled } from '@quorate/primitives/testing/scaled'
import { campaignScenario, Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'

function runOf(scenario: Scenario) {
  return new Experiment(planOf(scenario), { verifyFold: true }).complete().report(0)
}

describe('under chaos and with Byzantine validators, Tendermint', () => {
  test('keeps every property, and makes progress once the faults end', { tags: 'long' }, () => {
    // `campaign.slow.test.ts` has the first ten seeds, some of them in the long tier.
    for (let seed = 11; seed <= 10 + scaled(6); seed += 1) {
      const { verdict, because } = runOf(campaignScenario('tendermint', seed))
      expect({ seed, verdict, because }).toEqual({ seed, verdict: 'held', because: undefined })
    }
  })

  test('keeps every property when the messages of a round are reordered', () => {
    const scenario = { protocol: 'tendermint', faults: ['reorder:50%@0s', 'duplicate:20%@0s'] }
    expect(runOf({ ...scenario, for: '1s' }).verdict).toBe('held')
  })
})

describe('no committed entry is lost', () => {
  const powerCuts = (everyMs: number) =>
    Array.from({ length: 150 }, (_, cut) => `crash:all@${everyMs * (cut + 1)}ms+2ms`)
  const timeouts = { timeoutProposeMs: 40, timeoutPrevoteMs: 20, timeoutPrecommitMs: 20 }
  const parameters = { ...timeouts, timeoutDeltaMs: 10, statusMs: 30, snapshotBlocks: 20 }

  test.each([
    ['all at once, at an arbitrary moment', []],
    ['all at once, while one of them is Byzantine', ['3=leaves-one-decided']],
    ['all at once, while one of them equivocates', ['0=equivocates']],
  ])('when validators crash and restart 150 times, %s', (_, byzantine) => {
    const crashPeriodsMs = [67, 61, 71, 83, 97]
    for (let seed = 0; seed < scaled(1); seed += 1) {
      const faults = powerCuts(crashPeriodsMs[seed % crashPeriodsMs.length] as number)
      const world = { protocol: 'tendermint', seed, disk: '3ms', faults, byzantine, parameters }
      const { verdict, because, metrics } = runOf({ ...world, for: '18s', clients: 3 })
      expect({ seed, verdict, because }).toEqual({ seed, verdict: 'held', because: undefined })
      expect(metrics.decisions).toBeGreaterThan(150)
    }
  })
})

test('the messages per decision grow quadratically with the number of validators', () => {
  const perDecision = [4, 8, 16].map((nodes) => {
    const scenario = { protocol: 'tendermint', nodes, until: 100, clients: 1, for: '60s' }
    const { metrics } = runOf(scenario)
    return metrics.messages / metrics.decisions
  })
  // A proposal, and two votes of each validator to each other.
  for (const [i, nodes] of [4, 8, 16].entries()) {
    const expected = (nodes - 1) * (2 * nodes + 1)
    expect(perDecision[i]).toBeGreaterThan(0.95 * expected)
    expect(perDecision[i]).toBeLessThan(1.1 * expected)
  }
})

test('with one silent validator of four, its rounds time out, and the following rounds decide', () => {
  const { verdict, metrics } = runOf({
    protocol: 'tendermint',
    byzantine: ['1=silent'],
    until: 50,
    for: '5min',
  })
  expect(verdict).toBe('held')
  expect(metrics.decisions).toBeGreaterThanOrEqual(50)
  // Its round takes timeoutPropose and timeoutPrecommit, short ones on a fast network.
  expect(metrics.latencyMs?.max).toBeLessThan(150)
})
