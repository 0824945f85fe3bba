import type { RecordedProtocol } from '@quorate/lab-recorder'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import { formatDuration } from '@quorate/protocol-api/text/units'
import { exampleCoin } from '../../example-coin.ts'
import { fragmentOf, type SettingText } from '../../setting-texts.ts'
import { inWords } from '../../state/catalogue.ts'

/** A choice of faults: its text in the scenario's sentence, and its settings. */
export interface FaultPreset {
  readonly text: string
  readonly settings: readonly SettingText[]
}

/** The settings that specify faults. */
const faultSettings = ['fault', 'chaos', 'faults', 'intervene', 'byzantine', 'allow-excess-faults']

/** The presets for a protocol. Each is timed to hit while the protocol is active. */
export function faultPresetsFor(
  protocol: Pick<RecordedProtocol, 'name' | 'shape' | 'blockIntervalMicros'>,
  nodes: number,
): readonly FaultPreset[] {
  const { at, lasts } = timesOf(protocol)
  const all = Array.from({ length: nodes }, (_, node) => node)
  const minority = Math.ceil(nodes / 2) - 1
  const sides = `${all.slice(0, minority).join()}|${all.slice(minority).join()}`
  return [
    { text: 'nothing breaks', settings: [] },
    { text: 'a node crashes', settings: [['fault', `crash:random@${at}+${lasts}`]] },
    ...(minority > 0
      ? [
          {
            text: 'the network is partitioned',
            settings: [['fault', `partition:${sides}@${at}+${lasts}`]] as const,
          },
        ]
      : []),
    { text: 'messages get lost', settings: [['fault', 'loss:10%@0s']] },
    { text: 'everything goes wrong', settings: [['chaos', '']] },
  ]
}

/** Node 0 is the Byzantine one, because it is the first leader in most protocols. */
export function byzantinePresetsFor({ attacks, roles }: RecordedProtocol): readonly FaultPreset[] {
  return [...attacks, 'twins', 'silent'].map((strategy) => ({
    text: `${nodeName(roles, 0)} is Byzantine (${inWords(strategy)})`,
    settings: [
      ['byzantine', `0=${strategy}`],
      ['allow-excess-faults', ''],
    ],
  }))
}

const times: {
  readonly [shape in RecordedProtocol['shape']]: { readonly at: string; readonly lasts: string }
} = {
  log: { at: '2.2s', lasts: '3s' },
  none: { at: '2.2s', lasts: '3s' },
  decision: { at: '30ms', lasts: '1s' },
  chain: { at: '20min', lasts: '30min' },
}

/** Their runs are over long before Bitcoin's faults would begin. */
const fastChainTimes = new Map<string | undefined, (typeof times)['chain']>([
  ['snowman', { at: '5s', lasts: '8s' }],
  ['praos', { at: '40s', lasts: '20s' }],
  [exampleCoin.name, { at: '5s', lasts: '2min' }],
  ['gasper', { at: '3min', lasts: '3min' }],
])

function timesOf({ name, shape, blockIntervalMicros }: Parameters<typeof faultPresetsFor>[0]) {
  const [base] = name.split('+')
  const known = fastChainTimes.get(base)
  if (known || !blockIntervalMicros || shape !== 'chain' || base === 'nakamoto')
    return known ?? times[shape]
  // A user's chain has its own pace. In twelve intervals, both sides of a partition find blocks.
  const [at = '', lasts = ''] = [0.5, 12].map((intervals) =>
    formatDuration(Math.round(intervals * blockIntervalMicros)),
  )
  return { at, lasts }
}

/** Describes the faults in these settings. */
export function faultsText(
  settings: readonly SettingText[],
  known: readonly FaultPreset[],
): string {
  const here = faultsIn(settings)
  const same = known.find((preset) => fragmentOf(faultsIn(preset.settings)) === fragmentOf(here))
  if (same) return same.text
  if (here.some(([name]) => name === 'chaos')) return 'chaos and other faults occur'
  return here.length === 1 ? 'one thing breaks' : `${here.length} things break`
}

function faultsIn(settings: readonly SettingText[]): SettingText[] {
  return settings.filter(([name]) => faultSettings.includes(name) && name !== 'allow-excess-faults')
}

/** Replaces the faults in these settings with a preset. */
export function withFaultPreset(
  settings: readonly SettingText[],
  preset: FaultPreset,
): readonly SettingText[] {
  return [...settings.filter(([name]) => !faultSettings.includes(name)), ...preset.settings]
}
