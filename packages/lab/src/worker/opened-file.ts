import { objectHistory } from '@quorate/histories/readers/modelled-history'
import { mayRestOnNilReads, underBothReadings } from '@quorate/histories/readers/nil-reads'
import { guessedObject } from '@quorate/histories/readers/object-functions'
import {
  guessedFormat,
  type HistoryFormat,
  readHistory,
  readSortedHistory,
} from '@quorate/histories/readers/read-history'
import type { RecordedHistory } from '@quorate/histories/readers/recorded-history'
import { maxStatesByTime, underBothOrders } from '@quorate/histories/readers/sorted-lines'
import { type Recording, recordCounterexample, recordHistory } from '@quorate/lab-recorder'
import { decodeCounterexample, replayCounterexample } from '@quorate/model-checker'
import { looksLikeCounterexample } from '@quorate/model-checker/counterexample/counterexample'
import { referenceModels } from '@quorate/model-checker/models/reference-models'
import { decodeText } from '@quorate/operating-system/decode-text'
import { repeatedKey } from '@quorate/primitives/repeated-key'
import { HistoryError } from '@quorate/properties/history'
import { checkLinearizability } from '@quorate/properties/linearizability'
import { decodeTraceFile, Experiment, planOf } from '@quorate/simulator/experiments'
import {
  scenarioOfFile,
  upgradeScenario,
} from '@quorate/simulator/experiments/scenario/upgrade-scenario'
import { looksLikeTrace } from '@quorate/simulator/experiments/trace-file/trace-file'
import { exactSettings } from '../scenario-settings.ts'
import type { SettingText } from '../setting-texts.ts'
import { transactionHistoryAdvice } from '../transaction-history.ts'
import { loadAnyProtocol } from './load-any-protocol.ts'

/** A trace or a scenario opens as an editable run. A counterexample or a history is read-only. */
export type Opened =
  | { readonly settings: readonly SettingText[] }
  | { readonly recording: Recording }

/** @throws Error with one line that says what is wrong with the file */
export async function openedFile(file: File): Promise<Opened> {
  const bytes = new Uint8Array(await file.arrayBuffer())
  if (looksLikeTrace(bytes)) return await trace(bytes)
  const text = decodeText(bytes, 'the file')
  if (looksLikeCounterexample(text)) return await counterexample(text)
  if (/^\s*\{/.test(text) && /"protocol"\s*:/.test(text)) return await scenarioInJson(text)
  if (/^protocol\s*:/m.test(text))
    throw new RangeError('the page does not read YAML: open this scenario with quorate lab FILE')
  const advice = transactionHistoryAdvice(text, file.name)
  if (advice !== undefined) throw new RangeError(advice)
  return history(text)
}

async function scenarioInJson(text: string): Promise<Opened> {
  const data: unknown = JSON.parse(text)
  const repeated = repeatedKey(text, data)
  if (repeated !== undefined)
    throw new RangeError(`the scenario has the key ${repeated} twice: give it once`)
  const scenario = scenarioOfFile(data)
  await loadAnyProtocol(scenario.protocol)
  return { settings: exactSettings(upgradeScenario(scenario)) }
}

async function trace(bytes: Uint8Array): Promise<Opened> {
  const recorded = decodeTraceFile(bytes)
  const { complete, traceHash } = recorded
  await loadAnyProtocol(recorded.scenario.protocol)
  const { scenario } = recorded
  if (complete && new Experiment(planOf(scenario)).complete().world.trace.hash !== traceHash) {
    throw new RangeError(
      'the replay does not match the trace: another version recorded it, or the file was changed',
    )
  }
  return { settings: exactSettings(scenario) }
}

async function counterexample(text: string): Promise<Opened> {
  const { protocol } = decodeCounterexample(text)
  if (!referenceModels.some(({ name }) => name === protocol)) await loadAnyProtocol(protocol)
  // The upgrade of an earlier release's file needs its protocol.
  const found = decodeCounterexample(text)
  return { recording: recordCounterexample(found, replayCounterexample(found)) }
}

/** Larger linearizability checks must use the command line. */
const limits = { maxStates: 2_000_000, maxBytes: 64_000_000 }

function history(text: string): Opened {
  try {
    const format = guessedFormat(text)
    const first = checked(readHistory(text, format), format)
    const byTime = first.outcome.verdict === 'violated' && readSortedHistory(text, format)
    const { modelled, outcome } = byTime
      ? underBothOrders(checked(byTime, format, Math.min(limits.maxStates, maxStatesByTime(first))))
      : first
    const parts = modelled.model.partition(modelled.history)
    return { recording: recordHistory({ origins: modelled.recorded, parts, outcome }) }
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error
    throw new RangeError(`not a trace, counterexample, scenario or history: ${error.message}`)
  }
}

function checked(recorded: RecordedHistory, format: HistoryFormat, maxStates = limits.maxStates) {
  const check = (nilReadUnknown: boolean) => {
    const modelled = objectHistory(guessedObject(recorded), recorded, { nilReadUnknown })
    return {
      modelled,
      outcome: checkLinearizability(modelled.history, modelled.model, { ...limits, maxStates }),
    }
  }
  const first = check(false)
  return mayRestOnNilReads(first, format) ? underBothReadings(first, check(true)) : first
}
