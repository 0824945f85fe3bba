import type { Micros, NodeId } from '@quorate/protocol-api'
import { type Value, values } from '../../kit/values.ts'
import type { ProtocolName } from './actions.ts'

export const samsDollars = 100
/** Under Nakamoto consensus, a payment is final once it is this many blocks deep. */
export const finalDepth = 6
export const shownBlocks = 20

export type Balances = Readonly<Record<'Sam' | Value, number>>

/** Only Sam's node has a `secret` payment, while it mines a secret branch. */
export const statuses = ['secret', 'final', 'pending', 'undone', 'refused'] as const
export type Status = (typeof statuses)[number]

export interface BlockView {
  readonly id: string
  readonly payee: Value | undefined
  readonly miner: NodeId
}

export interface ChainView {
  /** The number of blocks since the reader took over. */
  readonly length: number
  readonly lastBlocks: readonly BlockView[]
  /** How deep the payment in this chain is, or 0 if there is none. */
  readonly depth: number
  /** The node's share of the hash power of all running nodes. */
  readonly percent: number
}

export interface NodeView {
  readonly balances: Balances
  /** A status is undefined if the node does not have the payment. */
  readonly payments: Readonly<Record<Value, Status | undefined>>
  readonly chain?: ChainView
}

/** How far Sam's cheating has come. */
export type Cheating =
  | { readonly stage: 'waiting' | 'lied' | 'published' }
  | {
      readonly stage: 'mining'
      readonly secretPayee: Value
      readonly secretBlocks: number
      readonly publicBlocks: number
    }

/** Everything that the page shows of a run, after one of its actions. */
export interface Snapshot {
  readonly protocol: ProtocolName
  readonly elapsedMicros: Micros
  readonly isCut: boolean
  /** A node that is switched off is undefined. */
  readonly nodes: readonly (NodeView | undefined)[]
  readonly leader: NodeId | undefined
  readonly cheating: Cheating | undefined
  /** For each payment that an honest node has ever called final, how long that took. */
  readonly microsUntilFinal: Readonly<Partial<Record<Value, Micros>>>
  /** The payments that an honest node has called final, and later taken back. */
  readonly reverted: readonly Value[]
  /** The bank is `off` if no honest node that may take part is running. */
  readonly bank: 'working' | 'stopped' | 'off'
  readonly hasEverStopped: boolean
  /** The most that the stranger has achieved. */
  readonly stranger: 'unheard' | 'refused' | 'has a say'
}

export function isSpentTwice({ microsUntilFinal: { A, B } }: Snapshot): boolean {
  return A !== undefined && B !== undefined
}

export function nodesWith({ nodes }: Snapshot, payee: Value, status: Status): NodeId[] {
  return nodes.flatMap((node, id) => (node?.payments[payee] === status ? [id] : []))
}

/** Whether some nodes call Ann's payment final, and others Ben's. */
export function isForked(snapshot: Snapshot): boolean {
  return values.every((payee) => nodesWith(snapshot, payee, 'final').length > 0)
}
