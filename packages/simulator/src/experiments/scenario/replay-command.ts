import { settingFields } from '@quorate/jobs/settings/settings'
import { shellWord } from '@quorate/primitives/shell-word'
import { visibleText } from '@quorate/primitives/visible-text'
import { variantNamed } from '@quorate/protocols/catalogue'
import { byzantineOf } from '../plan/derived-settings.ts'
import { planOf } from '../plan/plan-of.ts'
import { withDrawnSettings } from './drawn-settings.ts'
import { fewestSettings } from './fewest-settings.ts'
import { flagWords, isGiven } from './flag-words.ts'
import { sourceOf } from './network-source.ts'
import { type Scenario, ScenarioError } from './scenario.ts'
import { upgradeScenario } from './upgrade-scenario.ts'

/**
 * The shell command that reproduces a run. It uses flags if they can express the scenario, and JSON
 * otherwise.
 */
export function replayCommand(scenario: Scenario): string {
  const current = upgradeScenario(scenario)
  const { network, ...others } = current
  const path = sourceOf(network)
  const rest = path === undefined ? current : others
  const said = settingsToGive(withoutDrawnByzantine(current)) ?? settingsToGive(current)
  if (said) {
    const command = ['quorate run', shellWord(said.protocol), ...flagWords(said)].join(' ')
    if (visibleText(command) === command) return command
  }
  // JSON can escape terminal control characters.
  const data = shellWord(visibleText(JSON.stringify(rest)))
  return ['quorate run', data, ...flagWords(path === undefined ? {} : { network: path })].join(' ')
}

/** A trace states its Byzantine nodes even if the seed draws the same. */
function withoutDrawnByzantine(scenario: Scenario): Scenario {
  const { byzantine, ...others } = scenario
  if (!scenario.chaos || !byzantine) return scenario
  try {
    return byzantine.join() === byzantineOf(planOf(others)).join() ? others : scenario
  } catch (error) {
    // The command itself reports what is wrong with the scenario.
    if (error instanceof ScenarioError) return scenario
    throw error
  }
}

function settingsToGive(scenario: Scenario): Scenario | undefined {
  if (!fitsFlags(scenario)) return undefined
  return scenario.chaos ? fewestSettings(scenario) : scenario
}

function fitsFlags(scenario: Scenario): boolean {
  const { protocol, network, regions, byzantine, interventions, steps } = scenario
  const isData = typeof network === 'object' && sourceOf(network) === undefined
  if (isData || steps || scenario.inexactClocks) return false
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
