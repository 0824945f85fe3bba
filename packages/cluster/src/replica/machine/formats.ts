import { bytes as byteString, encode, type Infer, natural, struct } from '@quorate/protocol-api'
import { decodeValue, decoding } from '../values/decode.ts'
import { encodeValue } from '../values/encode.ts'
import { parseFlat, stringifyFlat } from '../values/flat-json.ts'
import { encodeSmallResult } from '../values/small-result.ts'
import { copyingBytes, type Steps } from '../values/steps.ts'
import type { Stamp } from './current-command.ts'

// How a machine's entries, outcomes and state are written. A command of version 1 whose arguments have only JSON's types
// is written in devalue's JSON. All else has the format of `values/encode.ts`, behind a marker. Stored data of earlier
// releases may have devalue's JSON for any value.

/** The first byte of an entry for the machine. The store's commands use lower values. */
export const machineEntry = 64
const entryPrefix = String.fromCharCode(machineEntry)
/** Asks each replica to hash its state. */
export const comparisonEntry = 65

/** No JSON begins with these bytes. */
const marker = Buffer.from('Quorate0.5')

export type Entry = CommandEntry | MigrationEntry | TransferEntry

export interface CommandEntry extends Stamp {
  readonly kind?: undefined
  readonly name: string
  readonly arguments: unknown[]
  /** The newest version that may run it. Release 0.4 leaves it out. */
  readonly version?: number
  /** The oldest version that may run it (default: 1). */
  readonly minVersion?: number
  /** The version with which the machine begins, if this is its first command (default: 1). */
  readonly first?: number
  /** That of the command's text: see `fingerprints.ts`. */
  readonly fingerprint?: number | undefined
  /** That of the initial state, if this may be the first command. */
  readonly initialFingerprint?: number
}

export interface MigrationEntry extends Stamp {
  readonly kind: 'migrate'
  readonly from: number
  readonly to: number
  readonly fingerprint?: number
}

/** The state as it was at `begin` comes in parts, since it may be larger than a message. */
export type TransferEntry = { readonly id: string } & (
  | { readonly kind: 'begin' }
  | { readonly kind: 'part'; readonly index: number; readonly bytes: Uint8Array }
  | { readonly kind: 'replace'; readonly parts: number }
)

/** What a snapshot or a transfer holds. */
export interface SavedMachine {
  readonly version: number
  readonly state: object
  readonly timeMs?: number
}

export type Outcome =
  | { readonly result: unknown }
  | { readonly thrown: string; readonly type?: string; readonly fields?: object }
  | { readonly refused: string }

/** In a snapshot, these take the place of the store's own settings. */
export const Settings = struct({ store: byteString, commandsRun: natural, state: byteString })
const SettingsHead = struct({ store: byteString, commandsRun: natural, stateBytes: natural })
const pieceBytes = 256 << 10

/** The settings behind their length. To copy a large state or take its checksum in one step would delay heartbeats. */
export function* settingsPieces({
  store,
  commandsRun,
  state,
}: Infer<typeof Settings>): Generator<Uint8Array, void> {
  const head = encode(SettingsHead, { store, commandsRun, stateBytes: state.length })
  yield encode(natural, head.length + state.length)
  yield head
  for (let start = 0; start < state.length; start += pieceBytes)
    yield state.subarray(start, start + pieceBytes)
}

function pack(bytes: Uint8Array): Uint8Array {
  return Buffer.concat([marker, bytes])
}

/** @throws BadRequestError */
export function packOutcome(outcome: Outcome, name: string): Uint8Array {
  const small = 'result' in outcome ? encodeSmallResult(marker, outcome.result) : undefined
  return small ?? pack(encodeValue(outcome, name))
}

/** The encoded value in the bytes of `pack`. */
export function contentOf(packed: Uint8Array): Uint8Array {
  return packed.subarray(marker.length)
}

/** `pack` for a whole state, which is too large to copy in one step. */
export function* packing(bytes: Uint8Array): Steps<Uint8Array> {
  const packed = Buffer.allocUnsafe(marker.length + bytes.length)
  packed.set(marker)
  yield* copyingBytes(bytes, packed, marker.length)
  return packed
}

export function* unpacking(bytes: Uint8Array): Generator<void, unknown> {
  return bytes[0] === marker[0] ? yield* decoding(contentOf(bytes)) : unpack(bytes)
}

export function unpack(bytes: Uint8Array, start = 0): unknown {
  if (bytes[start] === marker[0]) return decodeValue(bytes.subarray(start + marker.length))
  const buffer = Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  return parseFlat(buffer.toString('utf8', start))
}

/** @throws BadRequestError */
export function encodeEntry(entry: Entry): Uint8Array {
  const isFirstVersion = entry.kind === undefined && (entry.first ?? 1) === 1
  const flat = isFirstVersion && stringifyFlat(entry, entry.arguments)
  if (flat) return Buffer.from(entryPrefix + flat)
  const encoded = encodeValue(entry, entry.kind ?? entry.name)
  return Buffer.concat([Uint8Array.of(machineEntry), marker, encoded])
}

/** A quick test that every `migrate` and `replace` passes, so that other entries are not decoded twice. */
export function mayChangeWholeState(command: Uint8Array): boolean {
  if (command.length > 128 || command[1] !== marker[0]) return false
  const bytes = Buffer.from(command.buffer, command.byteOffset, command.length)
  return bytes.includes('migrate') || bytes.includes('replace')
}
