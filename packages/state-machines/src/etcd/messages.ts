import { Change } from './change.ts'
import { type KeyValue, keyValueFields } from './key-value-fields.ts'
import {
  bigInt64,
  bytes,
  enumeration,
  flag,
  int64,
  list,
  type Message,
  type MessageOf,
  message,
  nested,
  text,
} from './protobuf.ts'

/**
 * The messages of etcd's v3 API that the store uses, with etcd's field names and numbers. The store omits
 * the response header, which differs between members; the server prepends it.
 */

export type { KeyValue }

export const keyValue: Message<KeyValue> = {
  ...keyValueFields,
  write: (writer, pair) =>
    pair instanceof Change ? pair.writeFields(writer) : keyValueFields.write(writer, pair),
}

export const sortOrders = { none: 0, ascending: 1, descending: 2 } as const
export const sortTargets = { key: 0, version: 1, create: 2, mod: 3, value: 4 } as const

export const rangeRequest = message({
  key: bytes(1),
  rangeEnd: bytes(2),
  limit: int64(3),
  revision: int64(4),
  sortOrder: enumeration(5, ['NONE', 'ASCEND', 'DESCEND']),
  sortTarget: enumeration(6, ['KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE']),
  serializable: flag(7),
  keysOnly: flag(8),
  countOnly: flag(9),
  minModRevision: int64(10),
  maxModRevision: int64(11),
  minCreateRevision: int64(12),
  maxCreateRevision: int64(13),
})
export type RangeRequest = MessageOf<typeof rangeRequest>

/** A response within a transaction has only the revision in its header. */
export interface ResponseHeader {
  readonly clusterId?: bigint
  readonly memberId?: bigint
  readonly revision: number
  readonly raftTerm?: number
}

/** The first field of every response. */
export const header = nested<ResponseHeader>(
  1,
  message({
    clusterId: bigInt64(1),
    memberId: bigInt64(2),
    revision: int64(3),
    raftTerm: int64(4),
  }),
)

export const rangeResponse = message({
  header,
  kvs: list(nested(2, keyValue)),
  more: flag(3),
  count: int64(4),
})
export type RangeResponse = MessageOf<typeof rangeResponse>

export const putRequest = message({
  key: bytes(1),
  value: bytes(2),
  lease: bigInt64(3),
  prevKv: flag(4),
  ignoreValue: flag(5),
  ignoreLease: flag(6),
})
export type PutRequest = MessageOf<typeof putRequest>

export const putResponse = message({
  header,
  prevKv: nested(2, keyValue),
})
export type PutResponse = MessageOf<typeof putResponse>

export const deleteRequest = message({ key: bytes(1), rangeEnd: bytes(2), prevKv: flag(3) })
export type DeleteRequest = MessageOf<typeof deleteRequest>

export const deleteResponse = message({
  header,
  deleted: int64(2),
  prevKvs: list(nested(3, keyValue)),
})
export type DeleteResponse = MessageOf<typeof deleteResponse>

export const comparisons = { equal: 0, greater: 1, less: 2, notEqual: 3 } as const
export const comparisonTargets = { version: 0, create: 1, mod: 2, value: 3, lease: 4 } as const

export const compare = message({
  result: enumeration(1, ['EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL']),
  target: enumeration(2, ['VERSION', 'CREATE', 'MOD', 'VALUE', 'LEASE']),
  key: bytes(3),
  version: int64(4),
  createRevision: int64(5),
  modRevision: int64(6),
  value: bytes(7),
  lease: bigInt64(8),
  rangeEnd: bytes(64),
})
export type Compare = MessageOf<typeof compare>

export interface Transaction {
  readonly compare: readonly Compare[]
  readonly success: readonly Operation[]
  readonly failure: readonly Operation[]
}

/** One of the four. */
export interface Operation {
  readonly requestRange: RangeRequest | undefined
  readonly requestPut: PutRequest | undefined
  readonly requestDeleteRange: DeleteRequest | undefined
  readonly requestTxn: Transaction | undefined
}

const operation: Message<Operation> = message({
  requestRange: nested(1, rangeRequest),
  requestPut: nested(2, putRequest),
  requestDeleteRange: nested(3, deleteRequest),
  requestTxn: nested(4, (): Message<Transaction> => transaction),
})

export const transaction: Message<Transaction> = message({
  compare: list(nested(1, compare)),
  success: list(nested(2, operation)),
  failure: list(nested(3, operation)),
})

export interface TransactionResponse {
  readonly header: ResponseHeader | undefined
  readonly succeeded: boolean
  readonly responses: readonly OperationResponse[]
}

/** One of the four, as in the request. */
export interface OperationResponse {
  readonly responseRange: RangeResponse | undefined
  readonly responsePut: PutResponse | undefined
  readonly responseDeleteRange: DeleteResponse | undefined
  readonly responseTxn: TransactionResponse | undefined
}

const operationResponse: Message<OperationResponse> = message({
  responseRange: nested(1, rangeResponse),
  responsePut: nested(2, putResponse),
  responseDeleteRange: nested(3, deleteResponse),
  responseTxn: nested(4, (): Message<TransactionResponse> => transactionResponse),
})

export const transactionResponse: Message<TransactionResponse> = message({
  header,
  succeeded: flag(2),
  responses: list(nested(3, operationResponse)),
})

export const compactionRequest = message({ revision: int64(1), physical: flag(2) })

export const leaseGrantRequest = message({ TTL: int64(1), ID: bigInt64(2) })
export const leaseGrantResponse = message({
  header,
  ID: bigInt64(2),
  TTL: int64(3),
  error: text(4),
})
export const leaseRevokeRequest = message({ ID: bigInt64(1) })

/** The id of the lease clock, and the leases that have expired according to it. */
export const leaseExpiry = message({ clock: bigInt64(1), leases: list(bigInt64(2)) })

/**
 * Replicates how much time leases have left. Times are in lease time, which only runs while there is a leader.
 * `renewed` lists the leases whose checkpointed deadline no longer applies.
 */
export const leaseCheckpoint = message({
  clock: bigInt64(1),
  timeMs: int64(2),
  deadlines: list(nested(3, message({ id: bigInt64(1), serial: int64(2), deadlineMs: int64(3) }))),
  renewed: list(bigInt64(4)),
})
export type LeaseCheckpoint = MessageOf<typeof leaseCheckpoint>

export const clusterVersionRequest = message({ version: int64(1) })

/** What a member publishes about itself. Without a name and URLs, it removes the member's attributes. */
export const memberAttributes = message({
  ID: bigInt64(1),
  name: text(2),
  clientURLs: list(text(3)),
})
export type MemberAttributes = MessageOf<typeof memberAttributes>

export const eventTypes = { put: 0, delete: 1 } as const
export const event = message({
  type: enumeration(1, ['PUT', 'DELETE']),
  kv: nested(2, keyValue),
  prevKv: nested(3, keyValue),
})
export type Event = MessageOf<typeof event>
