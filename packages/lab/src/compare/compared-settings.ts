import type { RecordedProtocol } from '@quorate/lab-recorder'
import { lightLoadSettings } from '../page/scenario/light-load.ts'
import { type SettingText, settingsOf, textOf, withSetting, withVersion } from '../setting-texts.ts'

export const minCompared = 2
export const maxCompared = 4

/** One node of four is isolated. All three protocols keep going, at different costs. */
export const firstComparison = settingsOf(
  'compare=raft,pbft,hotstuff&fault=partition:0|1,2,3@2.2s+3s',
)

/** These must be the same for all, so they are not left to each protocol. */
const defaultWorld = settingsOf('nodes=4&network=wan&for=10s')

/** With its default block interval, a chain would make no block in the few seconds that the others need. */
const quickBlocks = new Map([
  ['nakamoto', 'param=targetSpacingSeconds=1'],
  ['snowman', 'clients=1'],
  ['gasper', 'param=slotMs=1000&param=slotsPerEpoch=2&clients=1'],
  ['praos', 'param=activeSlotCoefficient=0.5&clients=1'],
])

export function withDefaultWorld(settings: readonly SettingText[]): SettingText[] {
  return withDefaults(settings, defaultWorld)
}

export function comparedIn(settings: readonly SettingText[]): string[] {
  return (textOf(settings, 'compare') ?? '').split(',')
}

/** The scenario of one protocol: the common world, and clients that suit it. */
export function settingsFor(
  protocol: string,
  shape: RecordedProtocol['shape'],
  common: readonly SettingText[],
): readonly SettingText[] {
  const [name = ''] = protocol.split('+')
  const own =
    shape === 'chain' ? settingsOf(quickBlocks.get(name) ?? '') : lightLoadSettings(protocol, shape)
  const given = withDefaults(withSetting(common, 'compare', ''), own)
  const settings: SettingText[] = [['protocol', protocol], ...given, ['exact', '']]
  // A link of 0.8 with chaos keeps its runs.
  return textOf(common, 'chaos') === undefined ? withVersion(settings) : settings
}

function withDefaults(
  settings: readonly SettingText[],
  defaults: readonly SettingText[],
): SettingText[] {
  return [...settings, ...defaults.filter(([name]) => textOf(settings, name) === undefined)]
}
