import { dirname } from 'node:path'
import type { ComparisonOptions } from '@quorate/comparison/compare/comparison-options'
import { comparisonOptions, optionsInScenario } from '@quorate/comparison/compare/comparison-table'
import { flagWords } from '@quorate/jobs/input/option-table'
import { comparisonOnlyShapes, splitComparisonOnly } from '@quorate/jobs/settings/comparison-only'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import { type Scenario, scenarioFrom, scenarioSchema } from '@quorate/simulator/experiments'
import { checkNodeCount } from '@quorate/simulator/experiments/plan/plan-network'
import { checkData } from '@quorate/simulator/experiments/scenario/scenario'
import { readDataFile, settingsIn, withNetworkFile } from '@quorate/simulator/run/scenario-file'
import type { GivenOptions } from '../input/table-flags.ts'
import { printNotice } from '../process/terminal-job.ts'
import { isName } from '../run/run-flags.ts'

const descriptiveFields: readonly string[] = ['version', 'title', '$schema']

/** For each flag that says where the nodes are, the settings of a file that say so in another way. */
const replacedByFlag = {
  regions: ['nodes', 'place', 'candidates'],
  nodes: ['place', 'candidates'],
  place: ['nodes', 'regions', 'leader'],
} as const

export type CompareFlags = GivenOptions<typeof comparisonOptions>

/**
 * The options of a comparison: those of the scenario file among the arguments, if there is one, changed by
 * the flags. `unused` names the file's settings that a comparison has no use for.
 */
export function optionsFrom(
  words: readonly string[],
  flags: CompareFlags,
): { readonly options: ComparisonOptions; readonly unused: readonly string[] } {
  const named = words.filter(isName)
  const [path, second] = words.filter((word) => !isName(word))
  if (second !== undefined)
    throw new UsageError(
      `'${path}' and '${second}' are both read as scenario files: give one, and a network with --network`,
    )
  const {
    scenario: { protocol, ...scenario },
    ofComparison,
  } = settingsAt(path)
  const protocols = named.length > 0 || protocol === '' ? named : [protocol]
  const shared = Object.entries(scenario).filter(([field]) => optionsInScenario.includes(field))
  const ofFile = withoutReplaced({ ...Object.fromEntries(shared), ...ofComparison }, flags)
  const options: ComparisonOptions = withNetworkFile(
    {
      ...ofFile,
      ...flags,
      ...(flags.parameters && { parameters: { ...scenario.parameters, ...flags.parameters } }),
      ...(protocols.length > 0 && { protocols }),
    },
    printNotice,
  )
  // The settings always have a number of nodes, so only here can a given one contradict the regions.
  checkNodeCount(options.nodes, options.regions)
  const used = [...optionsInScenario, ...descriptiveFields]
  return { options, unused: Object.keys(scenario).filter((field) => !used.includes(field)) }
}

/** A file's settings, without those that a flag replaces under another name. A notice names them. */
function withoutReplaced(ofFile: { readonly [field: string]: unknown }, flags: CompareFlags) {
  const kept = new Map(Object.entries(ofFile))
  for (const [flag, fields] of Object.entries(replacedByFlag)) {
    if (flags[flag as keyof typeof replacedByFlag] === undefined) continue
    const replaced = fields.filter((field) => kept.has(field))
    for (const field of replaced) kept.delete(field)
    // It goes without saying that --regions and --place give the number of nodes.
    if (replaced.some((field) => field !== 'nodes'))
      printNotice(`--${flag} replaces the scenario’s ${replaced.join(', ')}`)
  }
  return Object.fromEntries(kept)
}

/** The command that repeats a comparison, without the flags that choose its output. */
export function comparisonCommand(words: readonly string[], flags: CompareFlags): string {
  const command = ['npx', 'quorate', 'compare', ...words, ...flagWords(comparisonOptions, flags)]
  return command.map(shellWord).join(' ')
}

/** A file that only describes a deployment needs no protocol. Its protocol is then empty. */
function settingsAt(path: string | undefined): {
  readonly scenario: Scenario
  readonly ofComparison: ComparisonOptions
} {
  if (path === undefined) return { scenario: { protocol: '' }, ofComparison: {} }
  return readDataFile(path, (data) => {
    const settings = settingsIn(data, [dirname(path)], printNotice)
    if (typeof settings !== 'object' || settings === null || Array.isArray(settings))
      throw new UsageError('it is not a scenario; give a table of round-trip times with --network')
    const { ofComparison, ofScenario } = splitComparisonOnly(settings)
    const all = { protocol: '', ...ofScenario, ...ofComparison }
    // Checked together, so that the hint for a misspelt key knows the settings of both.
    const properties = { ...scenarioSchema.properties, ...comparisonOnlyShapes }
    checkData(all, { ...scenarioSchema, properties }, 'the scenario')
    return { scenario: scenarioFrom({ protocol: '', ...ofScenario }), ofComparison }
  })
}
