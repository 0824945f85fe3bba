import { bigInt64, bytes, int64, type MessageOf, message } from './protobuf.ts'

export const keyValueFields = message({
  key: bytes(1),
  createRevision: int64(2),
  modRevision: int64(3),
  version: int64(4),
  value: bytes(5),
  lease: bigInt64(6),
})
export type KeyValue = MessageOf<typeof keyValueFields>
