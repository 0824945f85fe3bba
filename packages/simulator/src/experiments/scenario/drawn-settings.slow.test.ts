import { scaled } from '@quorate/primitives/testing/scaled'
import { describe, expect, test } from 'vitest'
import { campaignVariants } from '../campaign.ts'
import { faultsEndOf } from '../plan/derived-settings.ts'
import { planOf } from '../plan/plan-of.ts'
import { campaignScenario, withDrawnSettings } from './drawn-settings.ts'
import type { Scenario } from './scenario.ts'

const variants = campaignVariants().map(({ variant }) => variant)
const honest = variants.filter((variant) => !variant.includes('+'))
const seeds = [1, 2, 3, 4, 5]

/** Splits a scenario into its individual settings and parameters. */
function settingsOf({ parameters = {}, ...settings }: Scenario): Partial<Scenario>[] {
  const named = Object.entries(parameters).map(([name, value]) => ({
    parameters: { [name]: value },
  }))
  return [...Object.entries(settings).map(([name, value]) => ({ [name]: value })), ...named]
}

describe('a chaos run without given settings', () => {
  test('uses the campaign’s settings, for every protocol and planted bug', () => {
    for (const protocol of variants) {
      for (const seed of seeds) {
        const drawn = withDrawnSettings({ protocol, seed, chaos: true })
        expect(drawn).toEqual(campaignScenario(protocol, seed))
      }
    }
  })

  test('is the same when any drawn setting is given with its value', () => {
    for (const protocol of variants) {
      for (const seed of honest.includes(protocol) ? seeds : seeds.slice(0, scaled(1))) {
        const drawn = withDrawnSettings({ protocol, seed, chaos: true })
        for (const setting of settingsOf(drawn)) {
          const given = { protocol, seed, chaos: true, ...setting }
          expect(withDrawnSettings(given), JSON.stringify(given)).toEqual(drawn)
        }
      }
    }
  })
})

describe('explicit settings', () => {
  test.each([
    { nodes: 9 },
    { network: 'wan' },
    { network: 'bitcoin', nodes: 6 },
    {
      network: {
        regions: ['here', 'there'],
        roundTripMs: [
          [1, 40],
          [40, 1],
        ],
      },
    },
    { for: '3s' },
    { until: 10 },
    { clients: 1, disk: '5ms' },
    { passing: 'encoded' },
    { workload: 'none' },
  ])('are kept, and the others are drawn: %j', (settings) => {
    for (const protocol of honest) {
      for (const seed of seeds) {
        const given = { protocol, seed, chaos: true, ...settings }
        const scenario = withDrawnSettings(given)
        expect(scenario).toMatchObject(given)
        expect(Object.keys(scenario).length).toBeGreaterThan(Object.keys(given).length)
        // Giving the drawn settings explicitly changes nothing.
        expect(withDrawnSettings(scenario)).toEqual(scenario)
        planOf(scenario)
      }
    }
  })

  test('get drawn settings that suit their network', () => {
    for (const seed of seeds) {
      const given = { protocol: 'raft', seed, chaos: true }
      const near = withDrawnSettings({ ...given, network: 'lan' })
      const far = withDrawnSettings({ ...given, network: 'wan' })
      expect([near.for, far.for]).toEqual(['6s', '16s'])
      // Slower than the networks of campaigns, so the protocol's defaults apply.
      const slowest = withDrawnSettings({ ...given, network: 'bitcoin' })
      expect(slowest.parameters).toEqual({})
    }
  })

  test('may end a run early; drawn faults that would outlast it are left out', () => {
    for (const protocol of honest) {
      for (const seed of seeds) {
        const scenario = withDrawnSettings({ protocol, seed, chaos: true, for: '1s' })
        const plan = planOf(scenario)
        expect(faultsEndOf(plan)).toBeLessThan(plan.endMicros)
        expect(withDrawnSettings(scenario)).toEqual(scenario)
      }
    }
    const faults = ['loss:10%@0s+2s']
    const given = { protocol: 'paxos', seed: 1, chaos: true, for: '1s', faults }
    expect(withDrawnSettings(given)).toMatchObject(given)
  })

  test('get no additions if they leave no room for drawn settings', () => {
    const given = { protocol: 'pbft', chaos: true, parameters: { checkpointInterval: 100_000 } }
    expect(withDrawnSettings(given)).toBe(given)
  })

  test('get no additions without chaos', () => {
    const given = { protocol: 'raft', seed: 3 }
    expect(withDrawnSettings(given)).toBe(given)
  })
})

test('a scenario that is planned directly has the default settings, with or without chaos', () => {
  const scenario = { protocol: 'raft', seed: 7 }
  const plan = { ...planOf(scenario), scenario: undefined, chaos: true }
  expect({ ...planOf({ ...scenario, chaos: true }), scenario: undefined }).toEqual(plan)
})
