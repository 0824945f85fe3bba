import { planOf, type Scenario, withDrawnSettings } from '@quorate/simulator/experiments'
import { statedScenario } from '@quorate/simulator/experiments/plan/derived-settings'
import { expect, test } from 'vitest'
import { fragmentOf, scenarioOf, settingsOf } from './scenario-address.ts'
import { exactSettings, withStatedDraws } from './scenario-settings.ts'
import { type SettingText, withSetting } from './setting-texts.ts'

test.for([
  { protocol: 'raft', nodes: 3, faults: ['loss:5%@0s'], parameters: { heartbeatMs: 40 } },
  { protocol: 'raft', chaos: true, seed: 7 },
  { protocol: 'byzantine-generals', inexactClocks: true },
  { protocol: 'pbft', chaos: true, byzantine: [] },
  { protocol: 'raft', membershipChanges: false, steps: ['timeout:1:election@150ms'] },
  { protocol: 'raft', interventions: [{ event: 9, fault: 'crash:1@0s' }, 'crash:2@1s'] },
] satisfies Scenario[])('a scenario from a file round-trips through an address: %j', (scenario) => {
  const current = { version: 2, ...scenario }
  const read = scenarioOf(settingsOf(fragmentOf(exactSettings(current))))
  expect({ version: 2, ...read }).toEqual(current)
})

test('an injected fault is added to the interventions of a file', () => {
  const given = { event: 9, fault: 'crash:1@0s' }
  const settings = exactSettings({ version: 2, protocol: 'raft', interventions: [given] })
  expect(scenarioOf([...settings, ['intervene', 'heal@1s']]).interventions).toEqual([
    given,
    'heal@1s',
  ])
})

const stated = (settings: readonly SettingText[]) => statedScenario(planOf(scenarioOf(settings)))
const linkOf = (settings: readonly SettingText[]) =>
  settingsOf(fragmentOf(withStatedDraws(settings, stated(settings))))

test.for([
  'protocol=pbft&chaos&seed=5&version=2',
  'protocol=pbft&chaos&seed=5',
  'protocol=pbft&nodes=7&chaos&exact',
  'protocol=paxos+told-before-written&chaos&seed=2&param=backoffMs=20&intervene=crash:1@1s',
])('the link %s gives the same run once it states its draws', (fragment) => {
  const settings = settingsOf(fragment)
  expect(stated(linkOf(settings))).toEqual({ parameters: {}, ...stated(settings) })
})

test('a link keeps the settings that it states, even if its seed draws others', () => {
  const settings = settingsOf('protocol=pbft&chaos&seed=5&version=2')
  const drawn = { ...stated(settings), nodes: 10, byzantine: ['9=silent'], faults: [] }
  expect(scenarioOf(withStatedDraws(settings, drawn))).toEqual(drawn)
})

test('a link whose seed was edited draws as the command does', () => {
  const edited = withSetting(linkOf(settingsOf('protocol=raft&chaos&seed=5')), 'seed', '7')
  expect(scenarioOf(edited)).toEqual(
    withDrawnSettings({ version: 2, protocol: 'raft', chaos: true, seed: 7 }),
  )
})

test('a link that was cut short says so', () => {
  const link = fragmentOf(linkOf(settingsOf('protocol=raft&chaos')))
  expect(() => scenarioOf(settingsOf(link.slice(0, link.lastIndexOf('%'))))).toThrow('cut short')
})
