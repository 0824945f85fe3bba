export { type AccountChange, accountActions, accountChange, permission, root } from './accounts.ts'
export { alarmActions, alarmNames, alarmRequest, alarmResponse, alarmTypes } from './alarms.ts'
export { type Answer, decodeAnswer, encodeAnswer } from './answer.ts'
export { calls, encodeCall } from './calls.ts'
export { bulkDeletionCost, type CostLimits } from './cost.ts'
export { type Encoded, encodingInSteps } from './encoding-in-steps.ts'
export { type ImportedState, importedSnapshot } from './imported-snapshot.ts'
export { inheritedCommand } from './inherited.ts'
export { type KeyRange, overlap, prefixEnd, rangeOf } from './key-range.ts'
export { keptAside } from './large-answers.ts'
export { LeaseClock } from './lease-clock.ts'
export * from './messages.ts'
export {
  bigInt64,
  byteString,
  bytes,
  bytesOf,
  enumeration,
  type Field,
  type FieldType,
  flag,
  int64,
  list,
  type Message,
  type MessageOf,
  message,
  nested,
  text,
} from './protobuf.ts'
export { nearestSafe, ProtobufError, ProtobufReader } from './protobuf-reader.ts'
export { Refusal, refusal, refusals } from './refusal.ts'
export { type StoreState, withBumpedRevision } from './snapshot.ts'
export { EtcdStore, keptRevisions, latestClusterVersion } from './store.ts'
export { isReadOnly } from './validation.ts'
export { eventBytes, gatheringEvents, type WatchCursor } from './watch.ts'
