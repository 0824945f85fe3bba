import type { Scenario } from '@quorate/core/experiments'
import { expect, test } from 'vitest'
import { fragmentOf, scenarioOf, settingsOf } from './scenario-address.ts'
import { exactSettings } from './scenario-settings.ts'

test.for([
  { protocol: 'raft', nodes: 3, faults: ['loss:5%@0s'], parameters: { heartbeatMs: 40 } },
  { protocol: 'raft', chaos: true, seed: 7 },
  { protocol: 'pbft', chaos: true, byzantine: [] },
  { protocol: 'raft', membershipChanges: false, steps: ['timeout:1:election@150ms'] },
  { protocol: 'raft', interventions: [{ event: 9, fault: 'crash:1@0s' }, 'crash:2@1s'] },
] satisfies Scenario[])('a scenario from a file round-trips through an address: %j', (scenario) => {
  expect(scenarioOf(settingsOf(fragmentOf(exactSettings(scenario))))).toEqual(scenario)
})

test('an injected fault is added to the interventions of a file', () => {
  const given = { event: 9, fault: 'crash:1@0s' }
  const settings = exactSettings({ protocol: 'raft', interventions: [given] })
  expect(scenarioOf([...settings, ['intervene', 'heal@1s']]).interventions).toEqual([
    given,
    'heal@1s',
  ])
})
