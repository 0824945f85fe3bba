import {
  blockType as block,
  headerType as header,
  transactionType as transaction,
} from '@quorate/bitcoin-rules/wire-types'
import {
  bool,
  bytes,
  type Infer,
  list,
  natural,
  nodeId,
  oneOf,
  padding,
  struct,
  text,
  union,
} from '@quorate/protocol-api'
import { compactBlockType, identifierType as identifier } from './chain-types.ts'

/**
 * The peer-to-peer messages, modelled on Bitcoin's. Where a simulated block represents more transactions
 * than it carries, `padding` is their size in bytes.
 */
export const NakamotoMessage = union({
  /** Bitcoin's `version`: the sender has started, with this tip. `answer` requests a `hello` in return. */
  hello: { tip: header, answer: bool },
  /**
   * Requests the headers after the last common block. The locator lists blocks of the sender's best
   * branch, highest first.
   */
  getHeaders: { locator: list(identifier) },
  /** Headers of one branch, lowest first: an answer to `getHeaders`, or the announcement of a new tip. */
  headers: { headers: list(header) },
  /** From now on, push new blocks in compact form, or no longer (BIP152, high bandwidth). */
  sendCompact: { push: bool },
  /** Requests these blocks, in full or as compact blocks. */
  getData: { blocks: list(identifier), compact: bool },
  block: { block, padding },
  compactBlock: { compact: compactBlockType, padding },
  /** Requests the transactions at these indexes of a compact block. */
  getBlockTransactions: { block: identifier, indexes: list(natural) },
  blockTransactions: { block: identifier, transactions: list(transaction), padding },
  /** The sender has none of these blocks. */
  notFound: { blocks: list(identifier) },
  /** The sender has these transactions. */
  inventory: { transactions: list(identifier) },
  getTransactions: { transactions: list(identifier) },
  transaction: { transaction },
})
export type NakamotoMessage = Infer<typeof NakamotoMessage>
export type Message<K extends NakamotoMessage['kind']> = Extract<NakamotoMessage, { kind: K }>

/** The records of the write-ahead log. */
export const NakamotoRecord = union({
  /** A block was stored; its parent had been before. If `active`, the active chain ends in it now. */
  block: { block, active: bool },
  /** The active chain ends in this block now, which was stored before. */
  tip: { block: identifier },
  /** A block was marked invalid, by the rules or by a client, or its mark was cleared. */
  mark: {
    block: identifier,
    as: oneOf('invalid', 'invalid by order', 'on an invalid block', 'not invalid'),
  },
  /** The wallet made this transaction for this request. */
  payment: { request: text, transaction },
})
export type NakamotoRecord = Infer<typeof NakamotoRecord>
export type RecordOf<K extends NakamotoRecord['kind']> = Extract<NakamotoRecord, { kind: K }>

/** The commands that a client can send. Amounts are in satoshis. */
export const NakamotoCommand = union({
  /** Pay from the receiving node's wallet. Done once the payment is final: see `Receipt`. */
  pay: { to: nodeId, amount: natural, fee: natural },
  /** Relay a signed transaction. Done once it is final: see `Receipt`. */
  submit: { transaction: bytes },
  /** The balance of a node, according to the receiving node's chain: see `Balance`. */
  balance: { owner: nodeId },
  /** The receiving node's tip: see `Receipt`. */
  tip: {},
  /** Treat a block and its descendants as invalid. */
  invalidate: { block: text },
  /** Clear the invalid mark of a block, its ancestors and its descendants. */
  reconsider: { block: text },
})
export type NakamotoCommand = Infer<typeof NakamotoCommand>
export type Command<K extends NakamotoCommand['kind']> = Extract<NakamotoCommand, { kind: K }>

/** The reply to `pay`, `submit`, `tip`, `invalidate` and `reconsider`: a block of the active chain. */
export const Receipt = struct({ block: identifier, height: natural })
export type Receipt = Infer<typeof Receipt>

/** The reply to `balance`. */
export const Balance = struct({ satoshis: natural, coins: natural })
export type Balance = Infer<typeof Balance>
