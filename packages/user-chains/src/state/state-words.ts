// Words for a chain's transactions and state. Users choose their text, so it is quoted and shortened.

import { shortened } from '@quorate/primitives/shortened-text'
import { blockText } from '@quorate/properties/chain/block-text'
import { idOf, type NodeBlock, sealedOf } from '../messages.ts'
import type { State } from './block-states.ts'
import { type Difference, entriesFrom } from './persistent-map.ts'
import { quoted, quotedTransaction, textOf } from './state-transition.ts'

const maxValueCharacters = 120

export function transactionText(transaction: Uint8Array): string {
  return quotedOrLength(transaction, quotedTransaction)
}

/** A chain without a state strips no nonce, so all the bytes of a transaction are its text. */
export function opaqueTransactionText(transaction: Uint8Array): string {
  return quotedOrLength(transaction, quoted)
}

function quotedOrLength(transaction: Uint8Array, quote: (text: string) => string): string {
  const text = textOf(transaction)
  return text === undefined ? `${transaction.length} bytes` : quote(text)
}

export function keyText(key: string): string {
  return /^[\p{L}\p{N}_:./#>@-]{1,60}$/u.test(key) ? key : quoted(key)
}

/** @param json undefined or empty if the state lacks the key */
export function jsonOrAbsent(json: string | undefined): string {
  return json ? shortened(json, maxValueCharacters) : 'absent'
}

/** The words for at most `max` items, and `…` if there are more. */
export function itemsText<T>(items: Iterable<T>, max: number, words: (item: T) => string): string {
  const texts: string[] = []
  for (const item of items) {
    if (texts.length === max) return `${texts.join(', ')}, …`
    texts.push(words(item))
  }
  return texts.join(', ')
}

/** `alice 10 → 5, bob absent → 5` */
export function changesText(changes: Iterable<Difference<string>>, max: number): string {
  return itemsText(
    changes,
    max,
    ({ key, before, after }) => `${keyText(key)} ${jsonOrAbsent(before)} → ${jsonOrAbsent(after)}`,
  )
}

/** `alice 5, bob 5` */
export function stateText(state: State, max: number): string {
  return entriesText(entriesFrom(state, ''), max)
}

export function entriesText(entries: Iterable<readonly [string, string]>, max: number): string {
  return (
    itemsText(entries, max, ([key, json]) => `${keyText(key)} ${jsonOrAbsent(json)}`) || 'no keys'
  )
}

/** `block 4da1faef at height 2` */
export function blockAtHeight(block: NodeBlock): string {
  return block.height === 0
    ? 'the genesis block'
    : `block ${blockText(idOf(block))} at height ${block.height}`
}

/** `"alice pays bob 5", "bob pays carol 2"`; empty if the block has none. */
export function transactionsText(block: NodeBlock, max: number): string {
  return itemsText(sealedOf(block).transactions, max, transactionText)
}
