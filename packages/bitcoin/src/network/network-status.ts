/** What a node of a private network reports to its page and to the commands. Amounts are in satoshis. */

export interface BlockReference {
  readonly id: string
  readonly height: number
}

/** A payer, a payee or a miner. */
export interface Party {
  /** The script in hex, if it has no address. */
  readonly address: string
  /** The name in the first block that rewarded this address. Anybody can choose any name, so it proves nothing. */
  readonly name?: string | undefined
}

export interface Balance extends Party {
  /** The sum of the address's unspent outputs in the active chain. It includes `immature`, and ignores the mempool. */
  readonly confirmed: number
  /** What a payment could spend now, including the change of pending payments. */
  readonly spendable: number
  /** Block rewards that are too new to spend. */
  readonly immature: number
  /** Payments from others that are not in a block yet. */
  readonly incoming: number
}

export interface Payment {
  readonly id: string
  readonly from: Party
  /** This node if it is a payee, or else the first payee. It is the payer if all coins go back, as in a payment that takes another back. */
  readonly to: Party
  /** What that payee gets. */
  readonly amount: number
  /** What any further payees get together. */
  readonly amountToOthers: number
  readonly state: 'pending' | 'confirmed' | 'undone'
  /** 0 unless the payment is confirmed. */
  readonly confirmations: number
  /** The block of the active chain that has the payment. */
  readonly block?: BlockReference | undefined
  /** A block that had the payment, and that a reorg has removed. */
  readonly undoneBlock?: BlockReference | undefined
  /** Why the payment is undone, as a clause: "another payment has spent the same coins". */
  readonly reason?: string | undefined
  /** The txid of the payment that has spent the same coins. */
  readonly conflict?: string | undefined
  /** The height of the block of the active chain that has undone the payment, if a block has. */
  readonly undoneAtHeight?: number | undefined
  /** The txid of the payment that this payment was made to take back. */
  readonly takesBack?: string | undefined
  /** What the same payee gets from the conflicting payment, as after a fee bump. */
  readonly paidInstead?: number
  /** Whether the payment is pending, but the mempool has no room for it yet. */
  readonly waitsForMempool?: boolean
}

export interface PeerStatus {
  readonly name: string
  /** Where the peer listens, or else where its connection comes from, as `HOST:PORT`. */
  readonly peerAddress: string
  readonly inbound: boolean
  /** As the peer has reported it. */
  readonly height: number
  /** Positive if the peer's clock is ahead of this node's. */
  readonly clockOffsetSeconds: number
}

export interface Pace {
  readonly targetSpacingSeconds: number
  /** The mean interval of recent blocks. It is undefined until the node has watched the chain for long enough. */
  readonly recentSpacingSeconds?: number | undefined
  /** The difficulty, as the expected number of hashes for the next block. */
  readonly hashesPerBlock: number
  /** The height of the first block that has the next difficulty. */
  readonly retargetHeight: number
  readonly blocksUntilRetarget: number
  /** An estimate at the recent pace. */
  readonly secondsUntilRetarget: number
}

/** An attempt to take a payment back, by mining a branch that has a conflicting payment. */
export interface TakeBackStatus {
  /** The txids of the payment and of the conflicting payment. */
  readonly payment: string
  readonly conflict: string
  /**
   * `behind`: the branch does not have more work than the active chain. `ahead`: this node has switched to the branch,
   * but no peer has, for example because the node is offline. `succeeded`: a peer has switched too.
   */
  readonly state: 'behind' | 'ahead' | 'succeeded'
  /** The height of the last block that both branches share. */
  readonly forkHeight: number
  /** The last block of this node's branch. It is the shared block until the node has mined one. */
  readonly branchTip: BlockReference
  /** The lengths of the two branches after the shared block, as far as this node knows. */
  readonly ownBlocks: number
  readonly otherBlocks: number
  /** Whether the two branches have the same work. The node then follows the branch that it had first. */
  readonly isTied: boolean
}

/** Something that the node's owner should know, in full sentences. */
export interface Notice {
  readonly kind: 'clock' | 'slow-blocks' | 'no-peers' | 'offline' | 'partition' | 'take-back'
  readonly text: string
}

export interface NetworkStatus {
  readonly name: string
  /** The address that receives this node's rewards and payments. */
  readonly address: string
  /** The hash of the genesis block, which identifies the network. */
  readonly genesis: string
  readonly url: string
  /** The address that the peer port is bound to, as `HOST:PORT`. */
  readonly peerAddress: string
  readonly tip: BlockReference
  /** The height up to which another node is known to have followed this node's active chain. */
  readonly sharedHeight: number
  /** Set until the first download of the chain has ended. The node does not mine before that. */
  readonly download?: { readonly height: number; readonly targetHeight: number } | undefined
  readonly hashesPerSecond: number
  readonly isOnline: boolean
  /** The side of a partition that the node enforces: see `writeSide`. */
  readonly side?: string | undefined
  readonly balance: Balance
  readonly pendingPayments: number
  /** The number of stored blocks that are not in the active chain. */
  readonly staleBlocks: number
  /** Anybody's payments that this node has seen and that no longer count: the last 100, newest first. */
  readonly undonePayments: readonly Payment[]
  readonly peers: readonly PeerStatus[]
  readonly pace: Pace
  readonly takeBack?: TakeBackStatus | undefined
  readonly notices: readonly Notice[]
}

/** Whether a payment is undone by a block that no other node is known to have followed, as on a secret branch. */
export function isUndoneLocally(
  { sharedHeight }: Pick<NetworkStatus, 'sharedHeight'>,
  { undoneAtHeight = 0 }: Payment,
): boolean {
  return undoneAtHeight > sharedHeight
}
