import { Reader } from '@quorate/protocol-api/contract/schema/reader'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'

/**
 * The opcodes of the store's commands. The first byte is the opcode, and the protobuf request of etcd's
 * API follows. Anything nondeterministic, such as the id of a new lease, is chosen before the command is
 * proposed.
 *
 * Lower opcodes are commands of `KeyValueStore`, which this store also understands.
 */
export const calls = {
  range: 16,
  put: 17,
  delete: 18,
  transaction: 19,
  compact: 20,
  leaseGrant: 21,
  leaseRevoke: 22,
  leaseClock: 23,
  leaseExpiry: 24,
  alarm: 25,
  accounts: 26,
  clusterVersion: 27,
  leaseCheckpoint: 28,
  publish: 29,
} as const

/** The first byte of a client's command. The user's name follows, and then the command. */
const clientMark = 32

export interface Command {
  readonly call: number
  readonly request: Uint8Array
  /**
   * Whose permissions apply. Empty for an anonymous client; undefined for a node itself, which may do
   * anything.
   */
  readonly user?: string | undefined
}

/**
 * Commands share pooled buffers. The log retains many of them for a long time, and one buffer each would
 * slow down every garbage collection.
 */
const pool = new Writer()
const poolBytes = 16 << 10

export function encodeCall({ call, request, user }: Command): Uint8Array {
  const maxBytes = request.length + 3 * (user?.length ?? 0) + 8
  if (pool.length + maxBytes > pool.buffer.length) {
    pool.buffer = new Uint8Array(maxBytes > poolBytes / 4 ? maxBytes : poolBytes)
    pool.reset()
  }
  const start = pool.length
  if (user !== undefined) {
    pool.byte(clientMark)
    pool.text(user)
  }
  pool.byte(call)
  pool.raw(request)
  return pool.buffer.subarray(start, pool.length)
}

/** @throws DecodeError */
export function decodeCall(bytes: Uint8Array): Command {
  const reader = new Reader(bytes)
  const first = reader.byte()
  const user = first === clientMark ? reader.text() : undefined
  const call = first === clientMark ? reader.byte() : first
  return { call, request: bytes.subarray(reader.position), user }
}
