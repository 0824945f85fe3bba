// What a step does to a node of `defineChain`, in terms of blocks, transactions and the chain's state.

import { blockText } from '@quorate/properties/chain/block-text'
import { idOf, type NodeBlock, sealedOf } from '@quorate/user-chains/messages'
import type { RulesNode } from '@quorate/user-chains/rules-node'
import type { State } from '@quorate/user-chains/state/block-states'
import { differences } from '@quorate/user-chains/state/persistent-map'
import { stateIfAny } from '@quorate/user-chains/state/state-node'
import {
  blockAtHeight,
  itemsText,
  jsonOrAbsent,
  keyText,
  opaqueTransactionText,
  stateText,
  transactionText,
} from '@quorate/user-chains/state/state-words'
import type { FieldChange } from './message-diagram.ts'

const maxNamed = 4
const maxKeys = 8
/** Side branches and mempools are compared only while they are this small, since that happens at every step. */
const maxCompared = 1_000

/** A node at one time. */
export interface ChainSnapshot {
  readonly head: NodeBlock
  readonly finalHeight: number
  /** Absent for a chain without a state. */
  readonly state?: { readonly value: State }
  readonly transactionText: (transaction: Uint8Array) => string
  /** The transactions in words, in their order of arrival. */
  readonly mempool: readonly string[]
  readonly blocks: ReadonlySet<string> | undefined
}

export function chainSnapshotOf(node: RulesNode): ChainSnapshot {
  const { head, mempool, blocks, finalisedHeight } = node
  const waiting = mempool.size > maxCompared ? [] : [...mempool.values()]
  const state = stateIfAny(node, head)
  const words = 'stateAfter' in node ? transactionText : opaqueTransactionText
  return {
    head,
    finalHeight: finalisedHeight,
    ...(state && { state }),
    transactionText: words,
    mempool: waiting
      .sort((left, right) => left.arrival - right.arrival)
      .map(({ transaction }) => words(transaction)),
    blocks: blocks.size > maxCompared ? undefined : new Set(blocks.keys()),
  }
}

/** The step's outputs already say which block the node has adopted. */
export function chainChanges(before: ChainSnapshot, after: ChainSnapshot): FieldChange[] {
  const fork = before.head.commonAncestor(after.head)
  const [undone, added] = [before.head, after.head].map((tip) =>
    tip.latest(tip.height - fork.height).reverse(),
  ) as [NodeBlock[], NodeBlock[]]
  const [was, is] = [undone, added].map((blocks) =>
    blocks.flatMap((block) => sealedOf(block).transactions.map(after.transactionText)),
  ) as [string[], string[]]
  const [oldHead, newHead] = [before, after].map(({ head }) => blockText(idOf(head)))
  const known = [...(before.blocks ?? []), ...added.map(idOf)]
  const aside = before.blocks ? without([...(after.blocks ?? [])], known).map(blockText) : []
  const durable: FieldChange[] = [
    ...(undone.length > 0 ? [{ field: 'head', before: `${oldHead}`, after: `${newHead}` }] : []),
    ...listChange('its chain', 'before', without(was, is)),
    ...listChange('its chain', 'after', without(is, was)),
    ...stateChanges(before, after),
    ...listChange('a side branch', 'after', aside.sort().map(withNoun)),
  ]
  return [
    ...durable.map((change) => ({ ...change, durable: true as const })),
    ...listChange('its mempool', 'before', without(before.mempool, [...after.mempool, ...is])),
    ...listChange('its mempool', 'after', without(after.mempool, before.mempool)),
  ]
}

/** The node's state at the end of a run, by the name of each part. */
export function chainSummary({ head, finalHeight, state, mempool }: ChainSnapshot) {
  return {
    head: blockAtHeight(head),
    ...(finalHeight > 0 && { final: `up to height ${finalHeight}` }),
    ...(state && { state: `(${stateText(state.value, maxKeys)})` }),
    ...(mempool.length > 0 && { mempool: itemsText(mempool, maxNamed, String) }),
  }
}

const withNoun = (name: string) => `block ${name}`

function stateChanges({ state: old }: ChainSnapshot, { state }: ChainSnapshot): FieldChange[] {
  const changes: FieldChange[] = []
  for (const { key, before, after } of old && state ? differences(old.value, state.value) : []) {
    changes.push({ field: keyText(key), before: jsonOrAbsent(before), after: jsonOrAbsent(after) })
    if (changes.length === 4 * maxKeys) break
  }
  return changes
}

function listChange(field: string, side: 'before' | 'after', items: string[]): FieldChange[] {
  const text = itemsText(items, maxNamed, String)
  return items.length === 0 ? [] : [{ field, [side]: items.length > 1 ? `[${text}]` : text }]
}

function without(items: readonly string[], others: readonly string[]): string[] {
  const excluded = new Set(others)
  return items.filter((item) => !excluded.has(item))
}
