import { int64, list, message, nested, text } from '@quorate/state-machines/etcd'

export const block = message({ id: text(1), height: int64(2) })

/** A block, and the hash of the chain's state after it. */
export interface BlockState {
  readonly id: string
  readonly height: number
  readonly hash: string
}

/** A node ignores the heights of a request after this many. */
export const maxRequestedHeights = 64

/** What a client may append to etcd's empty `StatusRequest`: the heights whose blocks or states it wants to know. */
export const chainStatusRequest = message({
  heights: list(int64(1_000)),
  stateHeights: list(int64(1_001)),
})

/** What a node of a chain appends to etcd's `StatusResponse`. The field number is far above etcd's own. */
export const chainStatus = message({
  chain: nested(
    1_000,
    message({
      head: nested(1, block),
      finalised: nested(2, block),
      counts: nested(3, message({ undoneFinalBlocks: int64(1) })),
      /** The blocks of the active chain at the requested heights. */
      blocks: list(nested(4, block)),
      // Only a node of a chain with a state sets the remaining fields.
      finalStateHash: text(5),
      /** The states of the active chain at the requested heights. */
      states: list(nested(6, message({ id: text(1), height: int64(2), hash: text(3) }))),
    }),
  ),
})
