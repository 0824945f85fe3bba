import { DecodeError } from '@quorate/protocol-api/contract/schema/decode-error'
import { type Alarms, alarmTypes } from './alarms.ts'
import { type Command, calls, decodeCall } from './calls.ts'
import { Cost } from './cost.ts'
import { type KeyRange, rangeOf } from './key-range.ts'
import { deleteRequest, leaseExpiry, leaseRevokeRequest } from './messages.ts'
import { type KeySpace, spanOf } from './operations.ts'
import type { Permissions } from './permissions.ts'
import { ProtobufError } from './protobuf-reader.ts'
import { Refusal } from './refusal.ts'
import { checkKey } from './validation.ts'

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

/** The parts of the store that decide whether a deletion takes place. */
interface DeletingStore extends KeySpace {
  readonly alarms: Alarms
  readonly leaseClock: bigint
  rightsOf(user: string | undefined): Permissions
}

/**
 * Recognises a range deletion, or the end of a lease, that is worth preparing in steps. One that the store will
 * refuse is not, or any user could keep all replicas busy.
 */
export function largeDeletionIn(
  store: DeletingStore,
  command: Uint8Array,
): LargeDeletion | undefined {
  // This runs for every command, and a store of this size cannot hold that many keys.
  if (command.length > maxCommandBytes || store.history.bytes < 100 * minKeys) return undefined
  try {
    const decoded = decodeCall(command)
    const found = decoded.call === calls.delete ? ofRange(store, decoded) : ofLease(store, decoded)
    return found && { command, ...found }
  } catch (error) {
    if (error instanceof DecodeError || error instanceof ProtobufError || error instanceof Refusal)
      return undefined
    throw error
  }
}

type Keys = Omit<LargeDeletion, 'command'>

function ofRange(store: DeletingStore, { request, user }: Command): Keys | undefined {
  const decoded = deleteRequest.decode(request)
  if (decoded.rangeEnd === '' || store.alarms.has(alarmTypes.corrupt)) return undefined
  checkKey(decoded)
  store.rightsOf(user).demandOperation({ requestDeleteRange: decoded }, new Cost('unlimited'))
  const range = rangeOf(decoded)
  const keys = store.history.live.count(range.start, range.end)
  const isLarge = keys >= minKeys && store.history.suitsBulkDeletion(range, keys)
  return isLarge ? { range, lease: 0n } : undefined
}

function ofLease(store: DeletingStore, command: Command): Keys | undefined {
  const lease = endingLease(store, command)
  const keys = store.leases.get(lease)?.keys
  if (keys === undefined || keys.size < minKeys) return undefined
  store.rightsOf(command.user).demandLease('write', lease)
  const range = spanOf(keys)
  return store.history.suitsBulkDeletion(range, keys.size) ? { range, lease } : undefined
}

/** The first lease that a command ends; 0 if there is none. */
function endingLease({ leaseClock }: DeletingStore, { call, request }: Command): bigint {
  if (call === calls.leaseRevoke) return leaseRevokeRequest.decode(request).ID
  if (call !== calls.leaseExpiry) return 0n
  const { clock, leases } = leaseExpiry.decode(request)
  return clock === leaseClock ? (leases[0] ?? 0n) : 0n
}
