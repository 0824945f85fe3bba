import type { RequestId } from './identity.ts'

/**
 * An output that a node reports to its host. Agreement protocols decide once, log protocols commit one entry after
 * another, and chain protocols adopt a tip. A chain may roll back any block that is not yet finalised.
 */
export type Output =
  /** The node has decided a value. After a restart it may output the same decision again. */
  | { readonly kind: 'decided'; readonly value: Uint8Array }
  /** One more entry of the log is final at this node. */
  | {
      readonly kind: 'committed'
      readonly index: number
      /**
       * The term, view or round that is stored in the entry itself. All nodes must report the same value. It is 0 if
       * the entry stores no such number.
       */
      readonly term: number
      /** The command for the state machine. It is empty in an entry that the protocol itself created. */
      readonly command: Uint8Array
      /** The client's request. It is undefined in an entry that the protocol itself created. */
      readonly request: RequestId | undefined
      /** False if the state machine did not run the command, because the request is a duplicate. */
      readonly applied: boolean
    }
  /** The committed prefix up to `index` was replaced by a snapshot received from a peer. */
  | { readonly kind: 'restored'; readonly index: number; readonly term: number }
  /** The node mined a block. In a protocol that has no mining, the node proposed a block. */
  | { readonly kind: 'mined'; readonly block: string; readonly height: number }
  /** The node's best chain now ends in `tip`. `disconnected` is the number of blocks that it undid to get there. */
  | {
      readonly kind: 'adopted'
      readonly tip: string
      readonly height: number
      readonly disconnected: number
      readonly connected: readonly string[]
    }
  /** This block of the node's chain and all its ancestors are final: the node will never disconnect them. */
  | { readonly kind: 'finalised'; readonly block: string; readonly height: number }
  /**
   * An event that the protocol defines itself, such as a delivery or an election. Only the protocol's monitors and
   * goals interpret it.
   */
  // biome-ignore lint/suspicious/noExplicitAny: only the protocol knows the type, and its monitors read the value
  | { readonly kind: 'custom'; readonly name: string; readonly value?: any }

/** The reason by which clients and servers know that a request's session has expired. Users' protocols give it too. */
export const sessionExpired = 'session expired'

/**
 * The reply to one client request.
 *
 * Only `done` says that the command took effect. `refused` says that this attempt certainly had no effect, so the
 * client may try another node. A request that gets no reply may have taken effect.
 */
export type Outcome =
  | { readonly kind: 'done'; readonly result: Uint8Array }
  | {
      readonly kind: 'refused'
      /** The reason for the refusal, in a few readable words: `not the leader`, `no leader`, `session expired`. */
      readonly reason: string
      /** The node to try instead, if the refusing node knows one. */
      readonly leader: number | undefined
    }

export interface Reply {
  readonly request: RequestId
  readonly outcome: Outcome
}
