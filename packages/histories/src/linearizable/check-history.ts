import type { Job } from '@quorate/jobs/job'
import { UsageError } from '@quorate/primitives/usage-error'
import { HistoryError } from '@quorate/properties/history'
import {
  checkLinearizability,
  type LinearizabilityLimits,
  linearizabilityCheck,
  sequentialModel,
} from '@quorate/properties/linearizability'
import { judgeHistory } from '@quorate/properties/linearizability/history-verdict'
import type { Datum } from '../readers/datum.ts'
import {
  type ModelledHistory,
  type OwnCommand,
  objectHistory,
  ownHistory,
} from '../readers/modelled-history.ts'
import { mayRestOnNilReads, underBothReadings } from '../readers/nil-reads.ts'
import { guessedObject, type ObjectKind } from '../readers/object-functions.ts'
import {
  guessedFormat,
  type HistoryFormat,
  readHistory,
  readSortedHistory,
} from '../readers/read-history.ts'
import type { RecordedHistory } from '../readers/recorded-history.ts'
import { maxStatesByTime, underBothOrders } from '../readers/sorted-lines.ts'
import { decidedInProcess } from './custom-model-process.ts'
import { type Decided, liveLine, type TimeLimit, unfinished } from './decision.ts'
import { historyText } from './history-file.ts'
import type { HistoryReport } from './history-report.ts'
import { MemoryLimit } from './memory-limit.ts'

export interface CheckOptions {
  /** Undefined: guessed from the functions in the file. */
  readonly model: ObjectKind | { readonly path: string } | undefined
  /** Undefined: guessed from the file's content. */
  readonly format: HistoryFormat | undefined
  readonly initial: Datum | undefined
  /** Undefined: guessed from the file. */
  readonly failedSwapCompared: boolean | undefined
  readonly nilReadUnknown: boolean | undefined
  /** Fields that the user declares to have no effect on the verdict. */
  readonly ignoredFields: readonly string[]
  readonly maxStates: number
  /** Undefined: the default. */
  readonly maxBytes: number | undefined
  readonly maxSeconds: number
}

/** Omitted settings are detected from the file. */
export const defaultCheck: CheckOptions = {
  model: undefined,
  format: undefined,
  initial: undefined,
  failedSwapCompared: undefined,
  nilReadUnknown: undefined,
  ignoredFields: [],
  maxStates: Number.POSITIVE_INFINITY,
  maxBytes: undefined,
  maxSeconds: 300,
}

/**
 * Checks the history in a file.
 * @param inJob runs the search. Reading the file comes first and cannot be aborted, since it may block on a pipe.
 * @throws UsageError that names the file, and says what is wrong in it
 */
export async function checkHistoryFile(
  path: string,
  options: CheckOptions,
  inJob: <Result>(search: (job: Job) => Promise<Result>) => Promise<Result>,
): Promise<HistoryReport> {
  const started = performance.now()
  const memory = new MemoryLimit(options.maxBytes)
  const text = await historyText(path, memory)
  const file = path === '-' ? 'standard input' : path
  try {
    const format = options.format ?? guessedFormat(text)
    const byLines = readHistory(text, format)
    const model = options.model ?? guessedObject(byLines)
    const asChosen = modelledHistory(model, byLines, options)
    const timeLimit: TimeLimit = {
      maxSeconds: options.maxSeconds,
      secondsNow: () => (performance.now() - started) / 1000,
    }
    const limits = { maxStates: options.maxStates, maxBytes: memory.searchBytes() }
    const search = { text, format, model, options, limits, memory, timeLimit }
    const { recorded, modelled, outcome, parts, interrupted, areNilReadsLeftOut } = await inJob(
      (job) => decidedInBothOrders(byLines, asChosen, { ...search, job }),
    )
    const { verdict, because: reason = '', examined } = judgeHistory(modelled.history, outcome)
    return {
      file,
      model: typeof model === 'string' ? model : model.path,
      isOwnModel: typeof model !== 'string',
      format,
      guessed: [
        ...(options.model === undefined ? (['model'] as const) : []),
        ...(options.format === undefined ? (['format'] as const) : []),
      ],
      initial: modelled.initial,
      isInitialGuessed: options.initial === undefined,
      restsOnFailedSwaps:
        outcome.verdict === 'violated' &&
        restsOnFailedSwaps(model, recorded, modelled, {
          ...options,
          nilReadUnknown: options.nilReadUnknown ?? format !== 'jsonl',
        }),
      codes: modelled.codes ?? [],
      nilReadsLeftOut: areNilReadsLeftOut ? (modelled.nilReads ?? 0) : 0,
      isVersioned: modelled.isVersioned ?? false,
      recorded: modelled.decoded ?? recorded,
      origins: modelled.recorded,
      parts,
      seconds: (performance.now() - started) / 1000,
      interrupted,
      examined,
      outcome: verdict === 'inconclusive' ? { verdict, reason, states: outcome.states } : outcome,
    }
  } catch (error) {
    if (error instanceof HistoryError) {
      throw new UsageError(`${file}: ${error.message}${formatHint(text, options.format)}`)
    }
    throw error
  }
}

interface Search {
  readonly text: string
  readonly format: HistoryFormat
  readonly model: NonNullable<CheckOptions['model']>
  readonly options: CheckOptions
  readonly limits: { readonly maxStates: number; readonly maxBytes: number }
  readonly memory: MemoryLimit
  readonly timeLimit: TimeLimit
  readonly job: Job
}

async function decidedInBothOrders(
  byLines: RecordedHistory,
  asChosen: ModelledHistory<unknown, unknown>,
  search: Search,
) {
  const { text, format, model, options, limits } = search
  const first = await decidedInOrder(byLines, asChosen, false, search)
  const byTime = first.outcome.verdict === 'violated' && readSortedHistory(text, format)
  if (!byTime) return first
  const maxStates = Math.min(limits.maxStates, maxStatesByTime(first))
  const modelled = modelledHistory(model, byTime, options)
  const bounded = { ...search, limits: { ...limits, maxStates } }
  return underBothOrders(await decidedInOrder(byTime, modelled, true, bounded))
}

async function decidedInOrder(
  recorded: RecordedHistory,
  asChosen: ModelledHistory<unknown, unknown>,
  isByTime: boolean,
  { text, format, model, options, limits, memory, timeLimit, job }: Search,
) {
  const reading = { recorded, areNilReadsLeftOut: options.nilReadUnknown === true }
  if (typeof model === 'object') {
    const request = { modelPath: model.path, text, format, isByTime, ...limits }
    const heapBytes = memory.heapBytes(text.length)
    const result = await decidedInProcess(asChosen.history, request, heapBytes, timeLimit, job)
    return { ...reading, modelled: asChosen, ...result }
  }
  const first = await decided(asChosen, limits, memory, timeLimit, job)
  if (options.nilReadUnknown !== undefined || !mayRestOnNilReads(first, format))
    return { ...reading, ...first }
  const withoutNilReads = modelledHistory(model, recorded, { ...options, nilReadUnknown: true })
  const second = await decided(withoutNilReads, limits, memory, timeLimit, job)
  const both = underBothReadings(first, second)
  return {
    ...both,
    recorded,
    areNilReadsLeftOut: both.modelled !== asChosen,
    interrupted: second.interrupted,
  }
}

/** A hint for an error message, if the file looks like another format than the user named. */
function formatHint(text: string, format: HistoryFormat | undefined): string {
  if (format === undefined) return ''
  try {
    const guess = guessedFormat(text)
    return guess === format ? '' : `; it looks like ${guess}, not ${format}`
  } catch {
    return ''
  }
}

/** A placeholder for the user's model, which only runs in another process. */
const unused = sequentialModel<null, OwnCommand, unknown>({ initial: null, step: () => null })

function modelledHistory(
  model: NonNullable<CheckOptions['model']>,
  recorded: RecordedHistory,
  { initial, failedSwapCompared, nilReadUnknown, ignoredFields }: CheckOptions,
): ModelledHistory<unknown, unknown> {
  if (typeof model === 'object') {
    return ownHistory(unused, recorded) as ModelledHistory<unknown, unknown>
  }
  return objectHistory(model, recorded, {
    ignoredFields,
    ...(initial === undefined ? {} : { initial }),
    ...(failedSwapCompared === undefined ? {} : { failedSwapCompared }),
    ...(nilReadUnknown === undefined ? {} : { nilReadUnknown }),
  })
}

/** Limits for checking a history again without its failed swaps: this is only a hint, and must be quick. */
const secondLook = { maxStates: 50_000, maxBytes: 2 ** 26 }
const maxOperationsToRecheck = 200_000

/** Whether a violation disappears if failed swaps say nothing, unless the user has chosen what they say. */
function restsOnFailedSwaps(
  object: NonNullable<CheckOptions['model']>,
  recorded: RecordedHistory,
  { failedSwaps = 0 }: ModelledHistory<unknown, unknown>,
  options: CheckOptions,
): boolean {
  if (options.failedSwapCompared !== undefined || failedSwaps === 0) return false
  if (recorded.operations.length > maxOperationsToRecheck) return false
  const { history, model } = modelledHistory(object, recorded, {
    ...options,
    failedSwapCompared: false,
  })
  return checkLinearizability(history, model, secondLook).verdict === 'linearizable'
}

/** Checks in slices, so that Ctrl-C and the limits of time and memory can end it. */
async function decided(
  modelled: ModelledHistory<unknown, unknown>,
  limits: LinearizabilityLimits,
  memory: MemoryLimit,
  { maxSeconds, secondsNow }: TimeLimit,
  job: Job,
): Promise<Decided & { readonly modelled: typeof modelled }> {
  const { history, model } = modelled
  const check = linearizabilityCheck(history, model, limits)
  const parts = model.partition(history)
  for (;;) {
    const { done, value } = check.next()
    if (done) return { modelled, outcome: value, parts, interrupted: false }
    const interrupted = job.signal.aborted
    const giveUp = (reason: string) => ({
      modelled,
      outcome: unfinished(value, reason),
      parts,
      interrupted,
    })
    if (interrupted) return giveUp('interrupted')
    if (secondsNow() > maxSeconds)
      return giveUp(`the ${maxSeconds} seconds allowed ran out in ${value.part}`)
    if (memory.isExceeded()) return giveUp(memory.reason)
    job.progress(() => liveLine(value, secondsNow()))
    // Lets signals be handled.
    await new Promise(setImmediate)
  }
}
