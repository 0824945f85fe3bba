import { DecodeError } from '../../model/schema/decode-error.ts'
import { calls, decodeCall } from './calls.ts'
import { type KeyRange, rangeOf } from './key-range.ts'
import { deleteRequest, leaseExpiry, leaseRevokeRequest } from './messages.ts'
import { type KeySpace, spanOf } from './operations.ts'
import { ProtobufError } from './protobuf-reader.ts'

/** A deletion of fewer keys takes only milliseconds. */
const minKeys = 20_000
/** A longer command is a put or a transaction, or revokes many small leases. */
const maxCommandBytes = 1_024

/** The keys that a command will probably delete. */
export interface LargeDeletion {
  readonly command: Uint8Array
  readonly range: KeyRange
  /** If not 0, only the keys of this lease are deleted. */
  readonly lease: bigint
}

/** Recognises a range deletion, or the end of a lease, that is worth preparing in steps. */
export function largeDeletionIn(space: KeySpace, command: Uint8Array): LargeDeletion | undefined {
  // This runs for every command, and a store of this size cannot hold that many keys.
  if (command.length > maxCommandBytes || space.history.bytes < 100 * minKeys) return undefined
  try {
    const { call, request } = decodeCall(command)
    if (call === calls.delete) {
      const decoded = deleteRequest.decode(request)
      const range = rangeOf(decoded)
      const keys = decoded.rangeEnd === '' ? 1 : space.history.live.count(range.start, range.end)
      const isLarge = keys >= minKeys && space.history.suitsBulkDeletion(range, keys)
      return isLarge ? { command, range, lease: 0n } : undefined
    }
    if (call !== calls.leaseRevoke && call !== calls.leaseExpiry) return undefined
    const [lease = 0n] =
      call === calls.leaseRevoke
        ? [leaseRevokeRequest.decode(request).ID]
        : leaseExpiry.decode(request).leases
    const keys = space.leases.get(lease)?.keys
    if (keys === undefined || keys.size < minKeys) return undefined
    const range = spanOf(keys)
    return space.history.suitsBulkDeletion(range, keys.size) ? { command, range, lease } : undefined
  } catch (error) {
    if (error instanceof DecodeError || error instanceof ProtobufError) return undefined
    throw error
  }
}
