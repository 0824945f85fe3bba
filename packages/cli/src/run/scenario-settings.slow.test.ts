import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { nameOf, type SettingField, settingFields, settingTexts } from '@quorate/jobs/settings'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { ticketOffice } from '@quorate/protocols/define-protocol/testing/ticket-office'
import { replayCommand, type Scenario, withDrawnSettings } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import {
  fragmentOf,
  type SettingText,
  scenarioOf as scenarioAt,
  settingsOf,
} from '../../../lab/src/scenario-address.ts'
import { scenarioBy } from '../testing/scenario-by.ts'

/** A value of every setting, with the protocol that it needs. */
const examples: { readonly [field in SettingField]: Partial<Scenario> } = {
  version: { version: 2 },
  protocol: { protocol: 'raft+two-votes-in-a-term' },
  title: { title: 'it’s \\ "one" line' },
  seed: { seed: 7 },
  nodes: { nodes: 4 },
  network: { network: 'wan' },
  regions: { network: 'zones', regions: 'Dallas 2=2,Dallas 1=1' },
  bandwidth: { bandwidth: '12.5MB/s' },
  requestSize: { requestSize: '512b' },
  synchrony: { synchrony: 'partial:5s' },
  faults: { faults: ['crash:leader@5s+3s', 'partition:0,1|2@10s+5s', 'loss:5%@0s'] },
  requests: { requests: ['put Key Value@1s', 'configure 0,1|2 at it@every:elected'] },
  commands: {
    protocol: ticketOffice().name,
    commands: ['0>2:giveBack#3@12ms', '0>1@512ms', '1>0:*@5s'],
  },
  properties: { properties: ['election safety', 'progress'] },
  variedRequests: { variedRequests: true },
  chaos: { chaos: true },
  randomFaults: { chaos: true, randomFaults: 'crash,partition' },
  chaosDuplicates: { chaos: true, chaosDuplicates: true },
  inexactClocks: { inexactClocks: true },
  nonceInText: { nonceInText: true },
  nodeStart: { nodeStart: 'before-faults' },
  byzantine: { protocol: 'pbft', nodes: 7, byzantine: ['3=silent', '1=corrupting:10%'] },
  allowExcessFaults: { allowExcessFaults: true },
  for: { for: '1.5min' },
  until: { until: 100 },
  workload: { workload: 'none' },
  clients: { clients: 0 },
  thinkTime: { thinkTime: '20ms' },
  rate: { rate: 0.5 },
  reads: { reads: 0.25 },
  parameters: { parameters: { heartbeatMs: 12.5, maxSessions: 9 } },
  passing: { passing: 'encoded' },
  disk: { disk: '2ms' },
  hashPower: { protocol: 'nakamoto', nodes: 3, hashPower: [3, 1, 0.5] },
  stakes: { protocol: 'praos', nodes: 3, stakes: [3, 1, 0] },
  awaits: { protocol: 'praos', awaits: 'final' },
  membershipChanges: { membershipChanges: true },
  interventions: { interventions: ['crash:0@3.79s', 'heal@4s'] },
  steps: { steps: ['timeout:1:election@150ms'] },
  expect: { expect: { verdict: 'held' } },
  $schema: { $schema: 'scenario.schema.json' },
}

/** Settings that do not change a run: the command that repeats it may leave them out. */
const asides: readonly SettingField[] = ['title', 'expect', '$schema']

describe.each(settingFields)('the setting %s', (field) => {
  const given: Scenario = { protocol: 'raft', ...examples[field] }
  const scenario = { version: 2, ...given }
  const hasFlags = Object.keys(given).every((key) => nameOf(key as SettingField) !== undefined)

  test('round-trips through a file', async () => {
    const path = join(temporaryFolder(), 'scenario.json')
    writeFileSync(path, JSON.stringify(scenario))
    expect(await scenarioBy([path])).toEqual(scenario)
  })

  if (hasFlags)
    test('means the same as a flag and in a URL', async () => {
      const { protocol, ...others } = given
      const texts = Object.entries(others).flatMap(([key, value]) =>
        settingTexts(key as SettingField, value).map(
          (text): SettingText => [nameOf(key as SettingField) as string, text],
        ),
      )
      const words = texts.flatMap(([name, text]) =>
        text === '' ? [`--${name}`] : [`--${name}`, text],
      )
      // If only a protocol is given, chaos chooses the other settings, identically in both cases.
      const whole = withDrawnSettings(scenario)
      expect(await scenarioBy([protocol, ...words])).toEqual(whole)
      const fragment = fragmentOf([['protocol', protocol], ...texts, ['version', '2']])
      expect(scenarioAt(settingsOf(`#${fragment}`))).toEqual(whole)
    })

  test('round-trips through the rerun command', async () => {
    const script = `quorate() { printf '%s\\0' "$@"; }; ${replayCommand(scenario)}`
    const output = execFileSync('sh', ['-c', script], { encoding: 'utf8' })
    const again = await scenarioBy(output.split('\0').slice(1, -1))
    expect(again).toEqual(asides.includes(field) ? { version: 2, protocol: 'raft' } : scenario)
  })
})
