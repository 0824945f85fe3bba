import {
  type Awaited,
  bytes,
  equalBytes,
  type FieldValues,
  type Host,
  type Infer,
  list,
  map,
  natural,
  oneOf,
  type Protocol,
  requestId,
  struct,
  text,
  union,
} from '@quorate/protocol-api'

// The parts of a node that proof-of-stake chains share, and that their papers leave out: the active chain
// (active-chain.ts), and the mempool with its clients (mempool.ts). Transactions are opaque bytes.

/** The fields of a block that the shared code reads. The genesis block has height 0. */
export interface ChainBlock {
  readonly id: string
  readonly parent: string
  readonly height: number
  readonly transactions: readonly Uint8Array[]
}

const awaited = oneOf('included', 'final')

const WaitingClient = struct({ request: requestId, transaction: text, awaits: awaited })
export type WaitingClient = Infer<typeof WaitingClient>

/** Volatile fields, to spread into a protocol's state. `startChain` rebuilds them after a crash. */
export const chainState = {
  /** The ids of the blocks from genesis to the head, by height. */
  activeChain: list(text),
  finalisedHeight: natural,
  /** The transactions that are not on the active chain, by id. */
  mempool: map(text, struct({ transaction: bytes, arrival: natural })),
  arrivals: natural,
  /** The height of each transaction on the active chain, by id. */
  includedAt: map(text, natural),
  /** The latest unanswered request of each client. */
  waitingClients: map(natural, WaitingClient),
}

/** A kind of message, to spread into a protocol's union. Pass its transaction to `addToMempool`. */
export const transactionMessage = { transaction: { transaction: bytes } }

export const ChainCommand = union({
  /** The reply is the id of the block that has the transaction, once that is on the chain or final. */
  submit: { transaction: bytes, awaits: awaited },
})
export type ChainCommand = Infer<typeof ChainCommand>

/** Parameters, to spread into a protocol's own. */
export const chainParameters = {
  maxTransactionsPerBlock: {
    what: 'maximum number of transactions in one block',
    unit: 'transactions',
    initial: 256,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  maxMempoolTransactions: {
    what: 'a node refuses transactions once it has this many that are in no block',
    unit: 'transactions',
    initial: 65_536,
    minimum: 1,
    maximum: 100_000_000,
    valuesToTry: [],
  },
} as const

/** What the shared code needs of a protocol's class. */
export interface ChainNode extends FieldValues<typeof chainState> {
  readonly host: Pick<Host<never, never, never>, 'arena' | 'output' | 'reply'>
  readonly parameters: { readonly [name in keyof typeof chainParameters]: number }
  /** A valid block. The node must have all blocks between its old head and a new one. */
  blockOf(id: string): ChainBlock | undefined
  broadcast(message: { readonly kind: 'transaction'; readonly transaction: Uint8Array }): void
}

/** The members of a declaration that follow from the shared code. */
export const chainDeclaration = {
  shape: 'chain',
  requests: {
    submit: (transaction: Uint8Array, awaits: Awaited): ChainCommand => ({
      kind: 'submit',
      transaction,
      awaits,
    }),
  },
  chainOf: (node: ChainNode) => node.activeChain,
  mempoolSizeOf: (node: ChainNode) => node.mempool.size,
  hasTransaction: (node: ChainNode, block: string, transaction: Uint8Array) =>
    node.blockOf(block)?.transactions.some((one) => equalBytes(one, transaction)) ?? false,
} as const satisfies Pick<Protocol, 'shape' | 'requests'> & {
  chainOf: unknown
  mempoolSizeOf: unknown
  hasTransaction: unknown
}
