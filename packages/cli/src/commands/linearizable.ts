import { type CheckOptions, checkHistoryFile } from '@quorate/histories/linearizable/check-history'
import { existingModel } from '@quorate/histories/linearizable/custom-model'
import type { HistoryReport } from '@quorate/histories/linearizable/history-report'
import {
  jsonOf,
  linearizableDocument,
  linearizableDocuments,
} from '@quorate/histories/linearizable/linearizable-document'
import { linearizablePage } from '@quorate/histories/linearizable/linearizable-page'
import type { Datum } from '@quorate/histories/readers/datum'
import { oneDatum } from '@quorate/histories/readers/edn-syntax'
import { historyFormats } from '@quorate/histories/readers/read-history'
import { numberOf, secondsAsTime, timeMicros, timeWithin } from '@quorate/jobs/input/time-options'
import { shellWord } from '@quorate/primitives/shell-word'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
import { maxOf } from '@quorate/protocol-api'
import { OutputFile } from '@quorate/reports/output/output-file'
import { columnsOf } from '@quorate/reports/output/text-layout'
import type { Command } from 'commander'
import { HistoryError, type HistoryFormat } from 'quorate/checkers'
import { exitCodes } from '../exit-codes.ts'
import { addFlags, givenOptions } from '../input/table-flags.ts'
import { type Found, openFlag, showFound } from '../lab/found.ts'
import { linearizableText, overviewLine } from '../linearizable/linearizable-text.ts'
import { untilInterrupted } from '../process/terminal-job.ts'

interface LinearizableFlags {
  readonly model?: string
  readonly format?: HistoryFormat
  readonly initial?: Datum
  readonly failedCas?: 'differs' | 'nothing'
  readonly nilReads?: 'value' | 'unknown'
  readonly ignoreField?: readonly string[]
  readonly limitStates?: number
  readonly limitMemory?: number
  readonly budget: string
  readonly html?: string
  readonly open?: boolean
  readonly json?: boolean
}

const budgetFlags = {
  budget: {
    type: timeWithin('1us', '36525d'),
    flag: '--budget <time>',
    help: 'max time per file',
    default: '5min',
  },
  limitSeconds: {
    type: numberOf('s', 0.000001),
    flag: '--limit-seconds <n>',
    aliasOf: 'budget',
    convert: secondsAsTime,
    help: 'a bare number is seconds',
  },
}

export function addLinearizable(program: Command): void {
  const command = program
    .command('linearizable')
    .argument('<files...>', 'history files, or - for standard input')
    .option('--model <model>', 'register, kv, or a module with a custom model (default: detected)')
    .option('--format <format>', `${historyFormats.join(', ')} (default: detected)`, format)
    .option(
      '--initial <value>',
      'initial value of a register or key, as EDN: 0, nil, \'""\'',
      datum,
    )
    .option(
      '--failed-cas <meaning>',
      'how to interpret a CAS that failed without an error. With differs, the CAS saw a different value. With nothing, the failure says nothing about the value. The default is differs, unless reads or writes also fail without an error',
      failedCas,
    )
    .option(
      '--nil-reads <meaning>',
      'how to interpret a read that returned nil. With value, the key was empty. With unknown, the result is unknown, as in Knossos. The default is value, but in EDN and logs, a violation that needs this meaning is inconclusive',
      nilReads,
    )
    .option(
      '--ignore-field <name>',
      'accept this unknown field in the history, and ignore it (repeatable)',
      (name: string, earlier: readonly string[] | undefined) => [...(earlier ?? []), name],
    )
    .option('--limit-states <n>', 'max states to search in each partition of a history', stateLimit)
    .option(
      '--limit-memory <size>',
      'max memory, such as 512MB or 4GB (default: 1 GB for the search, plus the history)',
      bytes,
    )
  addFlags(command, budgetFlags)
    .option('--html <file>', 'also draw the history on an HTML page (one file only)')
    .option(...openFlag)
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
It reads Jepsen logs, Jepsen's history.edn, and JSON, including porcupine's
operations as Go writes them:
  {"process":0,"type":"invoke","f":"write","value":3}
  {"process":0,"f":"cas","value":[3,4],"call":10,"return":25}
  {"ClientId":0,"Input":{"Op":"get","Key":"a"},"Call":1,"Output":"x","Return":2}

Exit codes: 0 linearizable, 1 not linearizable, 2 not a valid history,
3 inconclusive. A check is inconclusive if it reached a limit, or if the history
has no result to check, for example because it has only writes. With several
files, the exit code is the worst of their codes. From worst to best, the order
is 2, 1, 3, 0.

Examples:
  quorate linearizable history.edn
  quorate linearizable etcd.log --html etcd.html
  quorate linearizable history.edn --initial 0 --nil-reads unknown
  quorate linearizable queue.jsonl --model queue.ts
  quorate linearizable logs/*.log --json`,
    )
    .action(async (files: string[], flags: LinearizableFlags) => {
      process.exitCode = await linearizable(files, {
        ...flags,
        ...givenOptions(command, budgetFlags),
      })
    })
}

async function linearizable(files: readonly string[], flags: LinearizableFlags): Promise<number> {
  const [first = '-', ...others] = files
  if (flags.html !== undefined && others.length > 0) {
    throw new UsageError(`--html draws one history; there are ${files.length}`)
  }
  if (flags.open && others.length > 0)
    throw new UsageError(`--open shows one history; there are ${files.length}`)
  const options = checkOptions(flags)
  const page = flags.html === undefined ? undefined : new OutputFile(flags.html)
  try {
    return others.length === 0
      ? await one(first, options, flags, page)
      : await several(files, options, flags)
  } finally {
    page?.discard()
  }
}

function checkOptions(flags: LinearizableFlags): CheckOptions {
  const { model, initial, nilReads } = flags
  const isBuiltIn = model === undefined || model === 'register' || model === 'kv'
  if (!isBuiltIn && initial !== undefined) {
    throw new UsageError(
      '--initial is for register and kv; a custom model has its own initial state',
    )
  }
  if (!isBuiltIn && nilReads !== undefined) {
    throw new UsageError(
      '--nil-reads is for register and kv; a custom model interprets reads itself',
    )
  }
  if (!isBuiltIn && flags.ignoreField !== undefined) {
    throw new UsageError(
      '--ignore-field is for register and kv; a custom model receives every field',
    )
  }
  return {
    model: isBuiltIn ? model : { path: existingModel(model) },
    format: flags.format,
    initial,
    failedSwapCompared: flags.failedCas && flags.failedCas === 'differs',
    nilReadUnknown: nilReads && nilReads === 'unknown',
    ignoredFields: flags.ignoreField ?? [],
    maxStates: flags.limitStates ?? Number.POSITIVE_INFINITY,
    maxBytes: flags.limitMemory,
    maxSeconds: timeMicros(flags.budget, '--budget') / 1e6,
  }
}

async function one(
  path: string,
  options: CheckOptions,
  flags: LinearizableFlags,
  page: OutputFile | undefined,
): Promise<number> {
  const { json, html } = flags
  const report = await checkHistoryFile(path, options, untilInterrupted)
  process.stdout.write(
    json
      ? jsonOf(linearizableDocument(report))
      : linearizableText(report, columnsOf(process.stdout)),
  )
  page?.write(Buffer.from(linearizablePage(report)))
  if (page && !json) process.stderr.write(`The picture is in ${html}\n`)
  if (!report.interrupted && (flags.open || report.outcome.verdict === 'violated'))
    await showFound(foundHistory(report), flags)
  return exitCodeOf(report)
}

/** The history as it was checked, for the lab. */
function foundHistory(report: HistoryReport): Found {
  const [, ...words] = process.argv.slice(2)
  const isPlain = words.length === 1 && report.file === words[0]
  return {
    command: (isPlain
      ? ['quorate', 'lab', report.file]
      : ['quorate', 'linearizable', ...words, '--open']
    )
      .map(shellWord)
      .join(' '),
    async address(files) {
      const { historyAddress } = await import('../lab/lab-address.ts')
      return historyAddress(files, report)
    },
  }
}

/**
 * Prints a line for each file as soon as it is checked. A file without a history is reported, and the
 * others are still checked.
 */
async function several(
  files: readonly string[],
  options: CheckOptions,
  { json }: LinearizableFlags,
): Promise<number> {
  const width = maxOf(files.map((file) => file.length))
  const results: (HistoryReport | { file: string; error: string })[] = []
  const codes: number[] = []
  for (const file of files) {
    try {
      const report = await checkHistoryFile(file, options, untilInterrupted)
      results.push(report)
      codes.push(exitCodeOf(report))
      if (!json) process.stdout.write(overviewLine(report, width))
      if (report.interrupted) break
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      results.push({ file, error: error.message })
      codes.push(exitCodes.wrongUse)
      process.stderr.write(`quorate: ${oneLine(error.message)}\n`)
    }
  }
  const worst = severity.find((code) => codes.includes(code)) ?? exitCodes.held
  if (json) process.stdout.write(jsonOf(linearizableDocuments(verdictOf(worst), results)))
  return worst
}

const severity = [
  exitCodes.interrupted,
  exitCodes.wrongUse,
  exitCodes.violated,
  exitCodes.inconclusive,
] as const

function verdictOf(code: number): string {
  if (code === exitCodes.held) return 'linearizable'
  return code === exitCodes.violated ? 'violated' : 'inconclusive'
}

function exitCodeOf({ interrupted, outcome }: HistoryReport): number {
  if (interrupted) return exitCodes.interrupted
  return outcome.verdict === 'linearizable' ? exitCodes.held : exitCodes[outcome.verdict]
}

function format(text: string): HistoryFormat {
  const found = historyFormats.find((known) => known === text)
  if (found !== undefined) return found
  throw new UsageError(`--format is '${text}': it must be one of ${historyFormats.join(', ')}`)
}

function failedCas(text: string): 'differs' | 'nothing' {
  if (text === 'differs' || text === 'nothing') return text
  throw new UsageError(`--failed-cas is '${text}': it must be differs or nothing`)
}

function nilReads(text: string): 'value' | 'unknown' {
  if (text === 'value' || text === 'unknown') return text
  throw new UsageError(`--nil-reads is '${text}': it must be value or unknown`)
}

function datum(text: string): Datum {
  try {
    return oneDatum(text)
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error
    throw new UsageError(`--initial is '${text}': it must be a value such as 0, nil or '"text"'`)
  }
}

function stateLimit(text: string): number {
  const value = Number(text)
  if (/^\d+(\.\d+)?$/.test(text) && value > 0 && Number.isFinite(value)) return value
  throw new UsageError(`--limit-states is '${text}': it must be a number above 0`)
}

const unitBytes: Readonly<Record<string, number>> = { KB: 2 ** 10, MB: 2 ** 20, GB: 2 ** 30 }

function bytes(text: string): number {
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)(KB|MB|GB)$/i.exec(text) ?? []
  if (number !== undefined && Number(number) > 0) {
    return Number(number) * (unitBytes[unit.toUpperCase()] as number)
  }
  throw new UsageError(`--limit-memory is '${text}': it must be a size such as 512MB or 4GB`)
}
