// The words for a chain's messages, records and receipts. They name a block as its outputs and its checkers do.

import { fromHex } from '@quorate/primitives/hex'
import { blockText } from '@quorate/properties/chain/block-text'
import { hexText, plainValueText } from '@quorate/properties/value-text'
import type { Protocol } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import type { View } from '@quorate/protocol-api/contract/schema/type'
import { RulesNode } from '@quorate/user-chains/rules-node'
import {
  itemsText,
  opaqueTransactionText,
  transactionText,
} from '@quorate/user-chains/state/state-words'
import type { ViewWords } from '../words/view-words.ts'
import { isFields, messageWords, type ViewFields } from './value-words.ts'

const maxNamed = 3

/** How a diagram writes what a protocol sends and stores. */
export interface Wording {
  /** For a message or a command. */
  readonly message: (view: View) => ViewWords
  /** For the result in a reply, which is given in hexadecimal. */
  readonly result: (hex: string) => string
  /** Changes how a field or a record is shown. */
  readonly shown: (view: View) => View
}

/** @param plain the wording for a protocol that is no chain */
export function wordingOf(protocol: Protocol | undefined, plain: Wording): Wording {
  if (protocol?.shape !== 'chain') return plain
  const result = (hex: string) => receiptWords(hex) ?? plain.result(hex)
  if (protocol.node.prototype instanceof RulesNode) {
    const text = chainStateOf(protocol) ? transactionText : opaqueTransactionText
    const words = (hex: View) => text(fromHex(hex as string))
    return {
      message: (view) => suppliedMessageWords(view, words),
      result,
      shown: (view) => suppliedRecord(view, words),
    }
  }
  return {
    message: (view) => plain.message(withHashEnds(view)),
    result,
    shown: (view) => plain.shown(withHashEnds(view)),
  }
}

function receiptWords(hex: string): string | undefined {
  const id = /^(?:[0-9a-f]{2})+$/.test(hex) ? plainValueText(fromHex(hex)) : ''
  return isHash(id) ? `it is in block ${blockText(id)}` : undefined
}

/** Bytes of the same length may be a text, which `hexText` quotes. */
const isHash = (text: string) =>
  /^(?:[0-9a-f]{32}){1,2}$/.test(text) && !hexText(text).endsWith("'")

/** A schema does not say which hashes are blocks. The ellipsis keeps the rest of a hash from being read as text. */
function withHashEnds(view: View): View {
  const end = (text: string) => (isHash(text) ? `…${blockText(text)}` : text)
  if (typeof view === 'string') return end(view)
  if (Array.isArray(view)) return view.map(withHashEnds)
  if (!isFields(view)) return view
  return Object.fromEntries(Object.entries(view).map(([key, one]) => [end(key), withHashEnds(one)]))
}

// The author of a chain's rules has never seen the fields of the node that `defineChain` supplies.

type TransactionWords = (hex: View) => string

function suppliedMessageWords(view: View, transactionWords: TransactionWords): ViewWords {
  const { label, detail } = messageWords(view)
  const { blocks, id, transaction, awaits } = view as ViewFields
  if (Array.isArray(blocks))
    return {
      label,
      detail: itemsText(blocks, maxNamed, (block) => blockWords(block, transactionWords)),
    }
  if (typeof id === 'string') return { label, detail: `block ${blockText(id)}` }
  if (typeof transaction !== 'string') return { label, detail }
  const wait = awaits === 'final' ? ', and the client waits until it is final' : ''
  return { label, detail: transactionWords(transaction) + wait }
}

function suppliedRecord(view: View, transactionWords: TransactionWords): View {
  const { block } = view as ViewFields
  // A value with only a kind is written as that kind.
  return isFields(block) ? { kind: blockWords(block, transactionWords) } : view
}

function blockWords(block: View, transactionWords: TransactionWords): string {
  const { id, height, transactions } = block as ViewFields
  const contents = itemsText(transactions as View[], maxNamed, transactionWords)
  return `block ${blockText(id as string)} at height ${height as number}${contents && ` with ${contents}`}`
}
