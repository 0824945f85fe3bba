import { utf8Bytes } from '@quorate/primitives/utf8'
import { Reader } from '@quorate/protocol-api/contract/schema/reader'
import { noBytes, written } from './protobuf.ts'
import type { Refusal } from './refusal.ts'

/** The result of applying a command to the store. */
export interface Answer {
  /** The gRPC status code; 0 means success. */
  readonly code: number
  /** The revision of the store after it. */
  readonly revision: number
  /** The response without its header, or the UTF-8 error message if the command was refused. */
  readonly body: Uint8Array
}

export function encodeAnswer(revision: number, outcome: Uint8Array | Refusal): Uint8Array {
  const isDone = outcome instanceof Uint8Array
  return written((writer) => {
    writer.byte(isDone ? 0 : outcome.code)
    writer.natural(revision)
    writer.raw(isDone ? outcome : utf8Bytes(outcome.message))
  })
}

/** @throws DecodeError */
export function decodeAnswer(bytes: Uint8Array): Answer {
  const reader = new Reader(bytes)
  const code = reader.byte()
  const revision = reader.natural()
  return { code, revision, body: reader.left === 0 ? noBytes : bytes.subarray(reader.position) }
}
