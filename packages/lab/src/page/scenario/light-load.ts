import type { RecordedProtocol } from '@quorate/lab-recorder'
import { exampleCoin } from '../../example-coin.ts'
import { type SettingText, settingsOf } from '../../setting-texts.ts'

const lightLoad: { readonly [shape in RecordedProtocol['shape']]: string } = {
  log: 'network=wan&clients=2&reads=0&think-time=250ms&for=10s',
  decision: 'network=wan',
  chain: 'nodes=9&network=bitcoin&for=4h',
  none: 'network=wan&for=7s',
}

/**
 * Their blocks come at very different rates. Shorter epochs and a smaller k bring finality into view.
 * Snowman's sample is smaller than Avalanche's, so that it is only a part of the nodes.
 */
const stakeChains = new Map([
  ['snowman', 'nodes=20&network=wan&clients=1&for=20s&param=k=8&param=beta=10'],
  ['praos', 'network=wan&clients=1&for=3min&param=activeSlotCoefficient=0.25&param=k=5'],
  ['gasper', 'network=wan&clients=1&for=10min&param=slotsPerEpoch=4'],
])

/** Settings with a load that is light enough to watch. The command line's defaults apply full load. */
export function lightLoadSettings(
  variant: string,
  shape: RecordedProtocol['shape'],
): SettingText[] {
  const [name = ''] = variant.split('+')
  return settingsOf(stakeChains.get(name) ?? lightLoad[shape])
}

/**
 * A new protocol gets new settings, because the old faults and parameters may not apply. A planted bug
 * needs chaos to show up.
 */
export function firstSettings(variant: string, shape: RecordedProtocol['shape']): SettingText[] {
  if (variant === exampleCoin.name) return [['protocol', variant], ...exampleCoin.settings]
  const rest: SettingText[] = variant.includes('+')
    ? [['chaos', '']]
    : lightLoadSettings(variant, shape)
  return [['protocol', variant], ...rest]
}
