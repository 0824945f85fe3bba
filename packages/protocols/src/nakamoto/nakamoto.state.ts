import { blockType, headerType, transactionType } from '@quorate/bitcoin-rules/wire-types'
import {
  bigNatural,
  bool,
  durable,
  type Infer,
  int,
  list,
  map,
  natural,
  nodeId,
  oneOf,
  option,
  struct,
  text,
} from '@quorate/protocol-api'
import {
  coinSetType,
  coinType,
  compactBlockType,
  identifierType as identifier,
} from './chain-types.ts'

/** The requests made to one peer since it last started. */
export const Peer = struct({
  /** An unknown block that the peer has announced; null if there is none. */
  claimed: identifier,
  /** How many blocks the peer has been asked for and not yet sent. */
  inFlight: natural,
  /** How many consecutive requests the peer has left unanswered. */
  unanswered: natural,
})
export type Peer = Infer<typeof Peer>

/**
 * A block requested from a peer. Deadlines are in microseconds on the node's own clock, and are negative
 * if that clock was set back past its start.
 */
const BlockRequest = struct({
  peer: nodeId,
  deadline: int,
  /** The compact block, if only its missing transactions are in flight. */
  compact: option(compactBlockType),
})

const HeadersRequest = struct({ peer: nodeId, deadline: int })

/** What a node keeps of a peer's branch whose headers it does not store: see `presync.ts`. */
export const Presync = struct({
  /** The last header that was summed, its height, and the work of the chain that ends in it. */
  last: identifier,
  height: natural,
  chainWork: bigNatural,
  /** The times and targets of the latest headers, which the next header is validated against. */
  times: list(natural),
  bits: list(natural),
  /** The hashes of the branch at regular heights, from the genesis block on. */
  commitments: list(identifier),
})
export type Presync = Infer<typeof Presync>

/** A transaction that this node has requested, and the other peers that have announced it. */
const WantedTransaction = struct({ deadline: int, holders: list(nodeId) })

/** A transaction in the mempool. */
export const MempoolEntry = struct({
  transaction: transactionType,
  /** Satoshis. */
  fee: natural,
  weight: natural,
})
export type MempoolEntry = Infer<typeof MempoolEntry>

/** A client that waits for its transaction to be final. */
const Waiting = struct({ client: natural, sequence: natural, transaction: identifier })

export const nakamotoState = {
  // Durable state.
  /** Every stored block but the genesis block, in the order of arrival: no block before its parent. */
  blocks: durable(list(blockType)),
  /** The hash of the tip; null until there is a block after the genesis block. */
  activeTip: durable(identifier),
  /** The blocks that are marked invalid, and their descendants. */
  marks: durable(map(identifier, oneOf('invalid', 'invalid by order', 'on an invalid block'))),
  /** The transactions made or relayed for clients, by request. */
  payments: durable(map(text, transactionType)),

  // The header tree.
  /** The stored blocks that are not on the active chain, with their indexes in order of arrival, from 1. */
  sideBlocks: map(identifier, natural),
  /** Valid headers whose blocks are not stored. */
  headers: map(identifier, headerType),
  /** The valid header with the most work, whether or not its blocks have arrived. */
  bestHeader: identifier,
  /** Blocks that came before their parents, by the parent. */
  early: map(identifier, list(blockType)),

  // The active chain and its UTXO set.
  /** The ids of its blocks, by height. */
  activeChain: list(identifier),
  /** All unspent outputs. */
  coins: coinSetType,
  /** The coins that this node owns. */
  ownCoins: map(text, coinType),

  // The mempool.
  pool: map(identifier, MempoolEntry),
  /** For each outpoint, the mempool transaction that spends it. */
  spenders: map(text, identifier),
  poolBytes: natural,

  // Peers, in the order of `host.peers`.
  peers: list(Peer),
  /** The block of most work that each is known to have. */
  peerBest: list(identifier),
  /** Those that want new blocks pushed in compact form. */
  pushTo: list(nodeId),
  /** Peers that sent what no correct node would, in ascending order: they are ignored. */
  misbehaving: list(nodeId),
  /** The blocks in flight. */
  requests: map(identifier, BlockRequest),
  /** The outstanding `getHeaders` request. */
  headersRequest: option(HeadersRequest),
  /** The peers with more headers to send, once fewer are waiting for their blocks. */
  moreHeadersAt: list(nodeId),
  /** For each peer whose headers there was no room for, the sum of its branch. */
  presyncs: map(nodeId, Presync),
  /** While anything is expected the request timer is armed. */
  requestTimerArmed: bool,
  wanted: map(identifier, WantedTransaction),
  /** The peers that were asked to push new blocks, least recently useful first. */
  pushing: list(nodeId),

  // The miner and the wallet.
  /** The block being mined. Its header has no nonce yet. */
  candidate: option(blockType),
  /** The miner knows of transactions that the candidate lacks. */
  refreshDue: bool,
  /** For each txid in `payments`, its height in the active chain; 0 if it is unconfirmed. */
  confirmedAt: map(identifier, natural),
  /** Those of them that are in no block of the active chain. */
  unconfirmed: map(identifier, transactionType),
  /** Clients that wait for an answer, by request. */
  waiting: map(text, Waiting),
} as const
