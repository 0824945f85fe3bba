import { flag, int64, list, message, nested, text } from '@quorate/state-machines/etcd'
import { block } from './chain-status.ts'

/** Reads one key, or one page of keys, from the state of a chain's node. */
export const readStateMethod = '/quorate.Chain/ReadState'

export const readStateRequest = message({
  key: text(1),
  isPrefix: flag(2),
  /** Reads at the last final block instead of the head. */
  readsFinal: flag(3),
  /** For a later page: the block of the first page, and the key at which this page begins. */
  blockId: text(4),
  firstKey: text(5),
})

export const readStateResponse = message({
  node: int64(1),
  block: nested(2, block),
  isFinal: flag(3),
  entries: list(nested(4, message({ key: text(1), json: text(2) }))),
  /** The first key of the next page. It is empty on the last page. */
  nextKey: text(5),
})
