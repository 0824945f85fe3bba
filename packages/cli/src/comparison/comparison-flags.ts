import { dirname } from 'node:path'
import {
  defaultComparison,
  planOf,
  type Scenario,
  scenarioFrom,
  shellWord,
} from '@quorate/core/experiments'
import type { ComparisonOptions } from '@quorate/engines/comparison/comparison-options'
import { comparisonOptions, optionsInScenario } from '@quorate/engines/comparison/comparison-table'
import { flagWords } from '@quorate/engines/input/option-table'
import { readDataFile, settingsIn, withNetworkFile } from '@quorate/engines/run/scenario-file'
import { UsageError } from '@quorate/engines/usage-error'
import type { GivenOptions } from '../input/table-flags.ts'
import { isName } from '../run/run-flags.ts'

const descriptiveFields: readonly string[] = ['title', '$schema']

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
  const { protocol, ...scenario } = scenarioAt(path)
  const protocols = named.length > 0 || protocol === '' ? named : [protocol]
  // --regions also gives the number of nodes, and flags override the scenario.
  const shared = Object.entries(scenario).filter(
    ([field]) =>
      optionsInScenario.includes(field) && (field !== 'nodes' || flags.regions === undefined),
  )
  const options: ComparisonOptions = withNetworkFile({
    ...Object.fromEntries(shared),
    ...flags,
    ...(flags.parameters && { parameters: { ...scenario.parameters, ...flags.parameters } }),
    ...(protocols.length > 0 && { protocols }),
  })
  // The settings always have a number of nodes, so only here can a given one contradict the regions.
  const { nodes, regions, network = defaultComparison.network } = options
  if (nodes !== undefined && regions !== undefined)
    planOf({ protocol: 'raft', nodes, regions, network })
  const used = [...optionsInScenario, ...descriptiveFields]
  return { options, unused: Object.keys(scenario).filter((field) => !used.includes(field)) }
}

/** The command that repeats a comparison, without the flags that choose its output. */
export function comparisonCommand(words: readonly string[], flags: CompareFlags): string {
  const command = ['npx', 'quorate', 'compare', ...words, ...flagWords(comparisonOptions, flags)]
  return command.map(shellWord).join(' ')
}

/** A file that only describes a deployment needs no protocol. Its protocol is then empty. */
function scenarioAt(path: string | undefined): Scenario {
  if (path === undefined) return { protocol: '' }
  return readDataFile(path, (data) => {
    const settings = settingsIn(data, [dirname(path)])
    if (typeof settings !== 'object' || settings === null || Array.isArray(settings))
      throw new UsageError('it is not a scenario; give a table of round-trip times with --network')
    return scenarioFrom({ protocol: '', ...settings })
  })
}
