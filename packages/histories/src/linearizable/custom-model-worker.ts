import { UsageError } from '@quorate/primitives/usage-error'
import { HistoryError } from '@quorate/properties/history'
import {
  type LinearizabilityProgress,
  linearizabilityCheck,
  ModelError,
  sequentialModel,
} from '@quorate/properties/linearizability'
import { type CodeStopped, isCodeStopped } from '@quorate/user-code/watchdog/code-stopped'
import { watchProcess } from '@quorate/user-code/watchdog/watchdog'
import { ownHistory } from '../readers/modelled-history.ts'
import { type HistoryFormat, readHistory, readSortedHistory } from '../readers/read-history.ts'
import type { RecordedHistory } from '../readers/recorded-history.ts'
import { type CustomModel, loadCustomModel } from './custom-model.ts'
import { type NumberedPart, type NumberedVerdict, numbered } from './numbered-verdict.ts'

/** The task that the process is sent. */
export interface CustomModelTask {
  readonly modelPath: string
  readonly text: string
  readonly format: HistoryFormat
  /** Whether to read the text with `readSortedHistory`. */
  readonly isByTime: boolean
  readonly maxStates: number
  readonly maxBytes: number
  readonly callLimitSeconds: number | undefined
  /** A socket that closes when the parent process ends. */
  readonly parentFd: number
}

/** The messages that the process sends back. */
export type CustomModelMessage =
  | { readonly kind: 'progress'; readonly progress: LinearizabilityProgress }
  | {
      readonly kind: 'decided'
      readonly verdict: NumberedVerdict
      readonly parts: readonly NumberedPart[]
    }
  /** A usage error. `what` is its one-line message. */
  | { readonly kind: 'refused'; readonly what: string }
  | { readonly kind: 'stopped'; readonly stop: CodeStopped['stop']; readonly what: string }
  | { readonly kind: 'failed'; readonly what: string }

function answer(message: CustomModelMessage, whenSent?: () => void): void {
  process.send?.(message, undefined, undefined, whenSent)
}

function check(
  definition: CustomModel,
  { text, format, isByTime, maxStates, maxBytes }: CustomModelTask,
): CustomModelMessage {
  const recorded = (isByTime && readSortedHistory(text, format)) || readHistory(text, format)
  const model = sequentialModel(definition, (client) => processIn(recorded, client))
  const { history } = ownHistory(model, recorded)
  const parts = model.partition(history)
  const work = linearizabilityCheck(history, model, { maxStates, maxBytes })
  for (;;) {
    const { done, value } = work.next()
    if (done) return { kind: 'decided', ...numbered(value, parts, history) }
    answer({ kind: 'progress', progress: value })
  }
}

/** The name of a process in the file: a number or a text. */
function processIn({ clients }: RecordedHistory, client: number): number | string {
  const name = clients[client] as string
  return String(Number(name)) === name ? Number(name) : name
}

function stoppedBy({ stop, message }: CodeStopped): CustomModelMessage {
  return { kind: 'stopped', stop, what: message }
}

async function answerOf(task: CustomModelTask): Promise<CustomModelMessage> {
  const { modelPath } = task
  try {
    return check(await loadCustomModel(modelPath), task)
  } catch (error) {
    if (isCodeStopped(error)) return stoppedBy(error)
    if (error instanceof ModelError) {
      return { kind: 'refused', what: `--model ${modelPath}: ${error.message}` }
    }
    if (error instanceof UsageError || error instanceof HistoryError) {
      return { kind: 'refused', what: error.message }
    }
    return { kind: 'failed', what: String(error instanceof Error ? error.stack : error) }
  }
}

// Ctrl-C reaches all processes of the terminal. Only the parent reacts to it.
process.on('SIGINT', () => undefined)
process.on('message', (task: CustomModelTask) => {
  watchProcess(task.callLimitSeconds, (error) => answer(stoppedBy(error)), task.parentFd)
  void answerOf(task).then((last) => answer(last, () => process.disconnect?.()))
})
