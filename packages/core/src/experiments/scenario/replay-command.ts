import { visibleText } from '../../base/visible-text.ts'
import { variantNamed } from '../../protocols/catalogue.ts'
import { settingFields } from '../../settings/settings.ts'
import { withDrawnSettings } from './drawn-settings.ts'
import { fewestSettings } from './fewest-settings.ts'
import { flagWords, isGiven, shellWord } from './flag-words.ts'
import { sourceOf } from './network-source.ts'
import { withStatedNodeStart } from './node-start.ts'
import type { Scenario } from './scenario.ts'

/**
 * The shell command that reproduces a run. It uses flags if they can express the scenario, and JSON
 * otherwise.
 */
export function replayCommand(scenario: Scenario): string {
  const { network, ...others } = scenario
  const path = sourceOf(network)
  const rest = path === undefined ? scenario : others
  const said = fitsFlags(rest) ? settingsToGive(scenario) : undefined
  if (said) {
    const command = ['quorate run', shellWord(said.protocol), ...flagWords(said)].join(' ')
    if (visibleText(command) === command) return command
  }
  // JSON can escape terminal control characters.
  const data = shellWord(visibleText(JSON.stringify(rest)))
  return ['quorate run', data, ...flagWords(path === undefined ? {} : { network: path })].join(' ')
}

function settingsToGive(scenario: Scenario): Scenario | undefined {
  const said = scenario.chaos ? fewestSettings(scenario) : scenario
  return said && withStatedNodeStart(said)
}

function fitsFlags(scenario: Scenario): boolean {
  const { protocol, network, regions, byzantine, interventions, steps } = scenario
  if (typeof network === 'object' || steps || scenario.inexactClocks) return false
  if (typeof regions === 'object' && Object.keys(regions).join().includes('=')) return false
  // A flag gives the time of an intervention, and no number of events.
  if (interventions?.some((one) => typeof one !== 'string')) return false
  // An empty list means that no node is Byzantine. No flag can say that, so the seed must draw none.
  if (byzantine?.length === 0 && !drawsNoByzantineNodes(scenario)) return false
  // A planted bug brings its own settings, and no flag switches one off.
  const defaults = (variantNamed(protocol).mutant?.scenario ?? {}) as Partial<Scenario>
  return !settingFields.some(
    (field) =>
      isGiven(defaults[field]) && scenario[field] !== undefined && !isGiven(scenario[field]),
  )
}

function drawsNoByzantineNodes({ byzantine: _, ...others }: Scenario): boolean {
  return withDrawnSettings(others).byzantine?.length === 0
}
