import { readFileSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import { historyText } from '@quorate/histories/linearizable/history-file'
import { MemoryLimit } from '@quorate/histories/linearizable/memory-limit'
import { guessedFormat } from '@quorate/histories/readers/read-history'
import { isGzip } from '@quorate/jobs/input/file-signatures'
import { unreadableFile } from '@quorate/jobs/input/text-file'
import { transactionHistoryAdvice } from '@quorate/lab'
import { decodeCounterexample } from '@quorate/model-checker'
import { looksLikeCounterexample } from '@quorate/model-checker/counterexample/counterexample'
import { decodeText, EncodingError } from '@quorate/operating-system/decode-text'
import { UsageError } from '@quorate/primitives/usage-error'
import { decodeTraceFile } from '@quorate/simulator/experiments'
import { looksLikeTrace } from '@quorate/simulator/experiments/trace-file/trace-file'
import { HistoryError, readHistory } from 'quorate/checkers'

/** The largest file that the page can open. */
const maxBytes = 100_000_000

/** A file that the lab opens directly. */
export type Recorded =
  | { readonly kind: 'trace' | 'counterexample'; readonly protocol: string }
  | { readonly kind: 'history' }

/**
 * Detects the kind of a file. Returns undefined for a scenario.
 * @throws UsageError if the file is damaged or of an unknown kind
 */
export async function recordedIn(path: string): Promise<Recorded | undefined> {
  const bytes = bytesOf(path)
  if (isGzip(bytes)) return await history(path)
  try {
    if (looksLikeTrace(bytes))
      return { kind: 'trace', protocol: decodeTraceFile(bytes).scenario.protocol }
    const text = decodeText(bytes, 'it')
    if (looksLikeCounterexample(text))
      return { kind: 'counterexample', protocol: decodeCounterexample(text).protocol }
    if (/\.ya?ml$/i.test(path) || /^\s*\{[^}]*"protocol"\s*:/.test(text)) return undefined
  } catch (error) {
    if (error instanceof EncodingError) throw unknownKind(path, error)
    throw new UsageError(`${path}: ${(error as Error).message}`)
  }
  return await history(path)
}

function bytesOf(path: string): Buffer {
  try {
    const { size } = statSync(path)
    if (size <= maxBytes) return readFileSync(path)
  } catch (error) {
    throw unreadableFile(path, error)
  }
  throw new UsageError(
    `${path} is too large for the browser, which opens ${maxBytes / 1e6} MB: use quorate replay`,
  )
}

async function history(path: string): Promise<Recorded> {
  const text = await historyText(path, new MemoryLimit(undefined))
  const advice = transactionHistoryAdvice(text, path)
  if (advice !== undefined) throw new UsageError(advice)
  try {
    readHistory(text, guessedFormat(text))
    return { kind: 'history' }
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error
    throw unknownKind(path, error)
  }
}

function unknownKind(path: string, reason: Error): UsageError {
  return new UsageError(
    `${basename(path)} is not a trace, counterexample, scenario or history: ${reason.message}`,
  )
}
