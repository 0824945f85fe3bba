/** Mutation testing of the model checker and of chaos: see `usage`, and scripts/mutation/README.md. */

import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { variantNamed } from '@quorate/protocols'
import { mutantsOf, sampleOf, withCounters } from './mutation/mutants.ts'
import { mutantText, reportText, type TestedMutant } from './mutation/report.ts'
import { sourceFilesOf } from './mutation/source-files.ts'
import { findUnreachedBranches, measureBaseline, testMutant } from './mutation/workers.ts'

const usage = `Usage: npm run mutation -- PROTOCOL [options]

Applies a seeded sample of mechanical mutations to a protocol's source, one at a
time, and runs the model checker and chaos on each. Lists the mutants that
survive, and the branches that neither search reaches. No file is changed.

Options:
  --count <n>         mutants in the sample (default: 150)
  --seed <n>          random seed of the sample (default: 1)
  --only <id,...>     test these mutants instead of a sample, and list no branches
  --budget <seconds>  processor time for each mutant (default: 20)
  --runs <n>          max chaos runs for each mutant (default: 200)
  --threads <n>       mutants tested at once (default: one per core)
  --json              print one JSON document

Examples:
  npm run mutation -- raft
  npm run mutation -- pbft --count 20 --seed 2
  npm run mutation -- raft --only 1f3a9c0e --budget 120 --runs 1000
`

try {
  await main()
} catch (error) {
  const isUsage =
    error instanceof RangeError || String(Object(error).code).startsWith('ERR_PARSE_ARGS')
  if (!isUsage) throw error
  process.stderr.write(`mutation: ${(error as Error).message}\n`)
  process.exitCode = 2
}

async function main(): Promise<void> {
  const settings = settingsOf(process.argv.slice(2))
  if (!settings) {
    process.stdout.write(usage)
    return
  }
  const { protocol, seed, only, runs, budgetSeconds } = settings
  const variant = variantNamed(protocol)
  if (variant.mutant) throw new RangeError(`give a protocol without a planted bug`)
  const files = sourceFilesOf(variant.node.name)
  const all = await mutantsOf(files)
  const unknown = only?.find((id) => !all.some((mutant) => mutant.id === id))
  if (unknown !== undefined) throw new RangeError(`${protocol} has no mutant '${unknown}'`)
  const sample = only
    ? all.filter(({ id }) => only.includes(id))
    : sampleOf(all, settings.count, seed)

  process.stderr.write(`Measuring which code each search reaches in ${protocol}\n`)
  const [baseline, unreached] = await Promise.all([
    measureBaseline({ protocol, runs, source: await withCounters(files, sample) }),
    only ? undefined : findUnreachedBranches({ protocol, runs, files }),
  ])
  const mutants: TestedMutant[] = []
  const waiting = sample.entries()
  let done = 0
  const work = async () => {
    for (const [index, mutant] of waiting) {
      const searches = baseline.filter(({ reaches }) => reaches.includes(mutant.id))
      const result = await testMutant({ protocol, mutant, searches, budgetSeconds })
      mutants[index] = { ...mutant, ...result }
      process.stderr.write(`${++done}/${sample.length}  ${mutantText(mutants[index])}\n`)
    }
  }
  await Promise.all(Array.from({ length: settings.threads }, work))

  const report = { protocol, seed, population: all.length, mutants, unreached }
  process.stdout.write(settings.json ? `${JSON.stringify(report, null, 2)}\n` : reportText(report))
}

/** Returns undefined for `--help`. */
function settingsOf(args: string[]) {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      count: { type: 'string', default: '150' },
      seed: { type: 'string', default: '1' },
      only: { type: 'string' },
      budget: { type: 'string', default: '20' },
      runs: { type: 'string', default: '200' },
      threads: { type: 'string', default: String(availableParallelism()) },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h' },
    },
  })
  if (values.help) return undefined
  const [protocol] = positionals
  if (protocol === undefined || positionals.length > 1) {
    throw new RangeError('give one protocol, as in: npm run mutation -- raft')
  }
  const integer = (flag: 'count' | 'seed' | 'budget' | 'runs' | 'threads') => {
    if (/^[1-9]\d{0,5}$/.test(values[flag])) return Number(values[flag])
    throw new RangeError(`--${flag} ${values[flag]}: must be an integer from 1 to 999999`)
  }
  return {
    protocol,
    count: integer('count'),
    seed: integer('seed'),
    only: values.only?.split(','),
    budgetSeconds: integer('budget'),
    runs: integer('runs'),
    threads: integer('threads'),
    json: values.json,
  }
}
