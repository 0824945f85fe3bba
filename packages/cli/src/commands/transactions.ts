import {
  consistencyModelOf,
  type EventFormat,
  type TransactionModel,
  type TransactionReport,
  transactionModels,
} from '@quorate/histories/isolation'
import { decidedModels } from '@quorate/histories/isolation/isolation-levels'
import { checkTransactionsFile, type FileOptions } from '@quorate/histories/transactions/check-file'
import { readTransactionOrder } from '@quorate/histories/transactions/transaction-order-file'
import { transactionsPage } from '@quorate/histories/transactions/transactions-page'
import { didYouMean } from '@quorate/primitives/nearest-name'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
import { maxOf } from '@quorate/protocol-api'
import { findingOf, judge } from '@quorate/protocol-api/contract/verdict'
import { OutputFile } from '@quorate/reports/output/output-file'
import { columnsOf } from '@quorate/reports/output/text-layout'
import type { Command } from 'commander'
import { exitCodes } from '../exit-codes.ts'
import { withProgress } from '../process/terminal-job.ts'
import { overviewLine, transactionsText } from '../transactions/transactions-text.ts'

const schema = 'quorate.transactions/1'

interface TransactionsFlags extends Omit<FileOptions, 'transactionOrder'> {
  readonly transactionOrder?: string
  readonly html?: string
  readonly json?: boolean
}

export function addTransactions(program: Command): void {
  program
    .command('transactions')
    .argument('<files...>', 'history files, or - for standard input')
    .option('-m, --model <model>', 'list-append or rw-register (default: detected)', model)
    .option(
      '-c, --consistency-models <levels>',
      'isolation levels that must hold, separated by commas (default: strict-serializable)',
      consistencyModels,
    )
    .option('-f, --format <format>', 'edn, json or jepsen (default: detected)', format)
    .option(
      '--wfr-keys',
      'for registers: assume that a written version follows the version that the same transaction read',
    )
    .option('--sequential-keys', 'for registers: assume that each process sees versions in order')
    .option('--linearizable-keys', 'for registers: assume that versions are ordered by real time')
    .option(
      '--transaction-order <file>',
      'for registers: a file with the commit order, as JSON: {"INDEX": POSITION}',
    )
    .option(
      '--max-search-steps <n>',
      'max steps of each exact search (default: 50 million, plus 200 per micro-operation)',
      maxSearchSteps,
    )
    .option(
      '--max-examples <n>',
      'max examples of each anomaly in JSON and HTML (default: 3)',
      maxExamples,
    )
    .option('--html <file>', 'also draw the anomalies on an HTML page (one file only)')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
It reads Jepsen logs, and events in EDN, JSON or JSON Lines, gzipped or not:
  {"process":0,"type":"invoke","value":[["append",1,5],["r",2,null]]}
  {"process":0,"type":"ok","value":[["append",1,5],["r",2,[3,4]]]}

Isolation levels: read-uncommitted, read-committed, cursor-stability,
consistent-view, repeatable-read, snapshot-isolation, serializable and
strict-serializable, and Elle's strong-session-X and strong-X. Also read-atomic,
causal, prefix, monotonic-atomic-view and parallel-snapshot-isolation.

The report says that a level holds only if the checker has proved it. If the
search gives up, the verdict is inconclusive. With a larger --max-search-steps,
the search may reach a verdict.

Exit codes: 0 all levels hold, 1 a level is violated, 2 not a valid history,
3 inconclusive. With several files, the exit code is the worst of their codes.
From worst to best, the order is 2, 1, 3, 0.

Examples:
  quorate transactions history.edn
  quorate transactions history.jsonl.gz -c snapshot-isolation --html report.html
  quorate transactions history.edn -c read-atomic,causal
  quorate transactions store/*/history.edn --json`,
    )
    .action(async (files: string[], flags: TransactionsFlags) => {
      process.exitCode = await transactions(files, flags)
    })
}

async function transactions(files: readonly string[], flags: TransactionsFlags): Promise<number> {
  const { html, json = false, transactionOrder, ...rest } = flags
  if (files.length > 1 && html !== undefined) {
    throw new UsageError(`--html draws one history; there are ${files.length}`)
  }
  if (files.length > 1 && transactionOrder !== undefined) {
    throw new UsageError(`--transaction-order belongs to one history; there are ${files.length}`)
  }
  const options: FileOptions =
    transactionOrder === undefined
      ? rest
      : { ...rest, transactionOrder: await readTransactionOrder(transactionOrder) }
  if (files.length > 1) return several(files, options, json)
  const [file = '-'] = files
  const page = html === undefined ? undefined : new OutputFile(html)
  try {
    const report = await withProgress((job) => checkTransactionsFile(file, options, job))
    process.stdout.write(
      json
        ? jsonOf({ schema, file, ...report })
        : transactionsText(file, report, columnsOf(process.stdout)),
    )
    page?.write(Buffer.from(transactionsPage(file, report)))
    if (page && !json) process.stderr.write(`The picture is in ${html}\n`)
    return exitCodes[report.verdict]
  } finally {
    page?.discard()
  }
}

/** Prints a line for each file as soon as it is checked. A file that is no history does not stop the others. */
async function several(
  files: readonly string[],
  options: FileOptions,
  json: boolean,
): Promise<number> {
  const width = maxOf(files.map((file) => file.length))
  const histories: ({ file: string } & (TransactionReport | { error: string }))[] = []
  for (const file of files) {
    try {
      const report = await withProgress((job) => checkTransactionsFile(file, options, job))
      histories.push({ file, ...report })
      if (!json) process.stdout.write(overviewLine(file, report, width))
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      histories.push({ file, error: error.message })
      process.stderr.write(`quorate: ${oneLine(error.message)}\n`)
    }
  }
  const reports = histories.filter((one) => 'verdict' in one)
  const hasError = reports.length < files.length
  const verdict = hasError ? 'inconclusive' : judge(reports.map(findingOf)).verdict
  if (json) process.stdout.write(jsonOf({ schema, verdict, histories }))
  return hasError ? exitCodes.wrongUse : exitCodes[verdict]
}

function jsonOf(document: object): string {
  return `${JSON.stringify(document, undefined, 2)}\n`
}

function model(text: string): TransactionModel {
  const found = transactionModels.find((known) => known === text)
  if (found !== undefined) return found
  const hint =
    consistencyModelOf(text) === undefined
      ? ''
      : '; an isolation level goes after --consistency-models'
  throw new UsageError(`--model is '${text}': it must be list-append or rw-register${hint}`)
}

function consistencyModels(text: string, earlier: readonly string[] = []): string[] {
  const names = text.split(',')
  const unknown = names.find((name) => consistencyModelOf(name) === undefined)
  if (unknown === undefined) return [...earlier, ...names]
  throw new UsageError(
    `--consistency-models has '${unknown}': it must be one of ${decidedModels.join(', ')}${didYouMean(unknown, decidedModels)}`,
  )
}

function format(text: string): EventFormat {
  if (text === 'edn' || text === 'jepsen') return text
  if (text === 'json' || text === 'jsonl') return 'json'
  throw new UsageError(`--format is '${text}': it must be edn, json or jepsen`)
}

function maxSearchSteps(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text)
  throw new UsageError(`--max-search-steps is '${text}': it must be a whole number, 0 or more`)
}

function maxExamples(text: string): number {
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text)
  throw new UsageError(`--max-examples is '${text}': it must be a whole number from 1 to 9999`)
}
