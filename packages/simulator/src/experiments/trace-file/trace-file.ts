import { encode, text, Writer } from '@quorate/protocol-api'
import {
  readTraceEvent,
  type Trace,
  type TraceEvent,
  traceEventBytes,
} from '../../simulation/trace.ts'
import { statedScenario } from '../plan/derived-settings.ts'
import { planOf } from '../plan/plan-of.ts'
import { type Scenario, ScenarioError, scenarioFrom } from '../scenario/scenario.ts'
import { Checksum } from './checksum.ts'
import { currentNames, type EventNames, firstFormatNames, namesFrom } from './event-names.ts'
import { Fields, sourceOf, type TraceSource, TruncatedError } from './trace-source.ts'
import { type TraceMarkers, upgradeTrace } from './upgrade-trace.ts'

/** The start of a trace file's first line. The version follows. */
const magic = 'quorate trace '
const latestVersion = 3
/** The maximum length of the version, including the newline. */
const maxVersionBytes = 8
const checksumBytes = 4
/** The size of the trace hash: its length, and its digits. */
const hashBytes = 17
const bytesPerCheck = 1 << 20

/**
 * The contents of a trace file: the scenario, the events, and the trace hash. Each event takes 24 bytes in the file.
 */
export interface RecordedRun {
  /** The scenario that repeats the run. If the protocol is your own, define it before you read this. */
  readonly scenario: Scenario
  /** The names of the protocol's messages, commands and timers at the time of recording. */
  readonly names: EventNames
  /** False for a run that was interrupted. */
  readonly complete: boolean
  readonly events: number
  readonly traceHash: string
  at(event: number): TraceEvent
}

/**
 * Encodes a run as a trace file, in pieces: the first line, the scenario as JSON, the names of the protocol's
 * messages, commands and timers as JSON, whether the run is complete (1 or 0), the number of events, the
 * events, the trace hash, and a four-byte checksum of all that.
 */
export function* traceFilePieces(
  scenario: Scenario,
  trace: Trace,
  complete: boolean,
): Iterable<Uint8Array> {
  const head = new Writer()
  head.raw(encode(text, `${magic}${latestVersion}\n`).subarray(1))
  head.text(JSON.stringify(statedScenario(planOf(scenario))))
  head.text(JSON.stringify(currentNames(scenario)))
  head.natural(complete ? 1 : 0)
  head.natural(trace.length)
  const checksum = new Checksum(head.length + trace.length * traceEventBytes + hashBytes)
  for (const pieces of [[head.finish()], trace.pieces(), [encode(text, trace.hash)]]) {
    for (const piece of pieces) {
      checksum.add(piece)
      yield piece
    }
  }
  const end = new Uint8Array(checksumBytes)
  new DataView(end.buffer).setInt32(0, checksum.value, true)
  yield end
}

/** Encodes a run as a trace file, which `decodeTraceFile` and `quorate replay` read. */
export function encodeTraceFile(scenario: Scenario, trace: Trace, complete: boolean): Uint8Array {
  const writer = new Writer()
  for (const piece of traceFilePieces(scenario, trace, complete)) writer.raw(piece)
  return writer.finish()
}

/** Whether the bytes begin like a trace file. A trace is binary, so a caller asks this before it decodes a file as text. */
export function looksLikeTrace(bytes: Uint8Array): boolean {
  return Array.from(magic).every((character, at) => bytes[at] === character.charCodeAt(0))
}

/**
 * Decodes a trace file.
 * @throws ScenarioError with a one-line message, unless the bytes are a complete trace file
 */
export function decodeTraceFile(bytes: Uint8Array): RecordedRun {
  return readTraceFile(sourceOf(bytes))
}

/**
 * Opens a trace file of any length. Events are read on demand.
 * @throws ScenarioError with a one-line message, unless the source is a complete trace file
 */
export function readTraceFile(source: TraceSource): RecordedRun {
  const version = versionOf(source)
  let run: RecordedRun | undefined
  let problem: unknown
  try {
    run = readRun(source, version)
  } catch (error) {
    problem = error
  }
  if (!hasValidChecksum(source))
    throw new ScenarioError(problem instanceof TruncatedError ? cutOff : damaged)
  if (run) return run
  const why = problem instanceof Error ? problem.message : String(problem)
  throw new ScenarioError(`the trace cannot be read (${why}): ${recordAgain}`)
}

const recordAgain = 'record it again with run --trace'
const cutOff = `the trace is truncated: ${recordAgain}`
const damaged = `the trace is damaged, its checksum is wrong: ${recordAgain}`

function versionOf(source: TraceSource): number {
  if (source.length === 0) throw new ScenarioError('the file is empty: give a trace')
  const bytes = source.read(0, Math.min(source.length, magic.length + maxVersionBytes))
  const start = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')
  const [, digits] = /^quorate trace (\d+)\n/.exec(start) ?? []
  if (digits === undefined) {
    const begins = `${magic}${latestVersion}\n`.startsWith(start)
    const other = `not a trace file: it does not begin with "${magic}${latestVersion}"`
    throw new ScenarioError(begins ? cutOff : other)
  }
  const version = Number(digits)
  if (version >= 1 && version <= latestVersion) return version
  throw new ScenarioError(
    `the trace has format ${digits}, and this version of Quorate reads 1 to ${latestVersion}: open it with the version that recorded it`,
  )
}

function readRun(source: TraceSource, version: number): RecordedRun {
  const fields = new Fields(source, magic.length + String(version).length + 1)
  const scenario = scenarioFrom(JSON.parse(fields.text()))
  const namesJson = version === 1 ? undefined : fields.text()
  const names = namesJson === undefined ? firstFormatNames(scenario.protocol) : namesFrom(namesJson)
  const markers: TraceMarkers = JSON.parse(namesJson ?? '{}')
  const complete = fields.natural() === 1
  const events = fields.natural()
  const { at: start } = fields
  fields.at += events * traceEventBytes
  const traceHash = fields.text()
  fields.raw(checksumBytes)
  const left = source.length - fields.at
  if (left > 0) throw new RangeError(`${left} bytes after its end`)
  return {
    get scenario() {
      return version === latestVersion ? scenario : upgradedIfPossible(scenario, markers)
    },
    names,
    complete,
    events,
    traceHash,
    at(event) {
      if (!(event >= 0 && event < events))
        throw new RangeError(`no event ${event}: the trace has ${events}`)
      const record = source.read(start + event * traceEventBytes, traceEventBytes)
      return readTraceEvent(new DataView(record.buffer, record.byteOffset), 0, event)
    },
  }
}

/** A caller needs the name of the protocol to load it, and can list the events even if the scenario is no longer valid. */
function upgradedIfPossible(stored: Scenario, markers: TraceMarkers): Scenario {
  try {
    return upgradeTrace(stored, markers)
  } catch (error) {
    if (error instanceof RangeError || error instanceof ScenarioError) return stored
    throw error
  }
}

/** Whether the trailing checksum matches the content. */
function hasValidChecksum(source: TraceSource): boolean {
  const end = source.length - checksumBytes
  if (end < 0) return false
  const checksum = new Checksum(end)
  for (let at = 0; at < end; at += bytesPerCheck)
    checksum.add(source.read(at, Math.min(bytesPerCheck, end - at)))
  const last = source.read(end, checksumBytes)
  return new DataView(last.buffer, last.byteOffset).getInt32(0, true) === checksum.value
}
