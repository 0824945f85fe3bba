import { reproductions } from '@quorate/comparison/published-results'
import type { Effort, Reproduction } from '@quorate/comparison/published-results/reproduction'
import { reproduceAll } from '@quorate/comparison/reproduce/reproduce-all'
import type { Reproduced } from '@quorate/comparison/reproduce/reproduced'
import { reproductionPage } from '@quorate/comparison/reproduce/reproduction-page'
import { UsageError } from '@quorate/primitives/usage-error'
import { csvText } from '@quorate/reports/output/csv'
import { OutputFile } from '@quorate/reports/output/output-file'
import { columnsOf } from '@quorate/reports/output/text-layout'
import type { Command } from 'commander'
import { exitCodes } from '../exit-codes.ts'
import { csvOption } from '../output/csv-flag.ts'
import { jsonText } from '../output/json-text.ts'
import { withProgress } from '../process/terminal-job.ts'
import { reproductionText } from '../reproduction/reproduction-text.ts'

interface ReproduceFlags {
  readonly quick?: boolean
  readonly html?: string
  readonly json?: boolean
  readonly csv?: boolean
}

export function addReproduce(program: Command): void {
  program
    .command('reproduce')
    .argument(
      '[results...]',
      `results to reproduce (default: all): ${reproductions.map(({ name }) => name).join(', ')}`,
    )
    .option('--quick', 'use fewer runs, for a first look')
    .option('--html <file>', 'also write an HTML report with plots')
    .addOption(csvOption())
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Exit codes: 0 if all figures agree or differ for a known reason, otherwise 1.

Examples:
  quorate reproduce --quick
  quorate reproduce message-complexity message-delays
  quorate reproduce selfish-mining --csv > selfish-mining.csv
  quorate reproduce --html reproduction.html`,
    )
    .action(async (names: string[], flags: ReproduceFlags) => {
      process.exitCode = await reproduce(names, flags)
    })
}

async function reproduce(names: readonly string[], flags: ReproduceFlags): Promise<number> {
  const chosen = names.length === 0 ? reproductions : names.map(reproductionNamed)
  const effort: Effort = flags.quick ? 'quick' : 'full'
  const file = flags.html === undefined ? undefined : new OutputFile(flags.html)
  try {
    const started = performance.now()
    const results = await withProgress((job) => reproduceAll(chosen, effort, job))
    const wallSeconds = (performance.now() - started) / 1000
    const json = () => jsonText(documentOf(results, effort, wallSeconds))
    const text = () => reproductionText(results, wallSeconds, columnsOf(process.stdout))
    if (flags.json) process.stdout.write(json())
    else process.stdout.write(flags.csv ? reproductionCsv(results) : text())
    file?.write(Buffer.from(reproductionPage(results, effort)))
    if (file && !flags.json && !flags.csv) process.stderr.write(`The page is in ${flags.html}\n`)
    return results.some(differs) ? exitCodes.violated : exitCodes.held
  } finally {
    file?.discard()
  }
}

function reproductionNamed(name: string): Reproduction {
  const found = reproductions.find((known) => known.name === name)
  if (found) return found
  const known = reproductions.map((reproduction) => reproduction.name).join(', ')
  throw new UsageError(`unknown result '${name}': the results are ${known}`)
}

/** Whether some figure differs without a known reason. */
function differs({ rows }: Reproduced): boolean {
  return rows.some(({ agrees, finding }) => !agrees && finding === undefined)
}

function documentOf(results: readonly Reproduced[], effort: Effort, wallSeconds: number) {
  return {
    schema: 'quorate.reproduce/1',
    effort,
    results: results.map(({ reproduction: { name, title, source }, rows }) => ({
      name,
      title,
      source,
      rows,
    })),
    wallSeconds,
  }
}

/** A row for each figure; `theirs` is empty if nothing was published. */
function reproductionCsv(results: readonly Reproduced[]): string {
  return csvText(
    results.flatMap(({ reproduction, rows }) =>
      rows.map((row) => ({
        result: reproduction.name,
        figure: row.name,
        theirs: Number.isFinite(row.theirs) ? row.theirs : undefined,
        ours: row.ours,
        standardError: row.standardError,
        runs: row.runs,
        tolerance: row.tolerance,
        agrees: row.agrees,
        finding: row.finding,
      })),
    ),
  )
}
