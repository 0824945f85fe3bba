/**
 * Maintains the UTXO set of the active chain. Connecting a block spends some coins and creates others;
 * `disconnectCoins` in `nakamoto.ts` reverses that.
 *
 * A block's effects (`block-effects.ts`) and the resulting UTXO set are computed once for all nodes of a
 * host. Each node still verifies the signatures itself.
 */

import type { Block } from '@quorate/bitcoin-rules/block'
import type { CoinSet } from '@quorate/bitcoin-rules/coin-set'
import { type RuleViolation, violation } from '@quorate/bitcoin-rules/rule-violation'
import { blockScriptFlags, type ScriptFlags } from '@quorate/bitcoin-rules/script/script-flags'
import { checkSignatureCost, paymentsOf } from '@quorate/bitcoin-rules/script-rules'
import type { Coin, Outpoint } from '@quorate/bitcoin-rules/transaction-fields'
import { type BlockEffects, connectForEffects } from './block-effects.ts'
import type { BlockEntry } from './block-index.ts'
import { isInMempool } from './mempool.ts'
import type { Nakamoto } from './nakamoto.ts'

/**
 * Applies the block after the tip to the UTXO set.
 * @returns the violated rule, in which case the set is unchanged
 */
export function connectCoins(
  node: Nakamoto,
  entry: BlockEntry,
  block: Block,
): RuleViolation | undefined {
  const effects = checkCoins(node, entry, block)
  entry.violation = effects.kind === 'violation' ? effects : applyEffects(node, entry, effects)
  return entry.violation
}

/** Checks the block after the tip against the UTXO set, which stays unchanged. */
export function checkCoins(
  node: Nakamoto,
  entry: BlockEntry,
  block: Block,
): BlockEffects | RuleViolation {
  const effects = computeEffects(node, entry, block)
  if (effects.kind === 'violation') return effects
  return checkSignatures(node, entry, block, effects) ?? effects
}

/** Applies a block that was found valid before a restart: signatures are not verified again. */
export function reconnectCoins(node: Nakamoto, entry: BlockEntry, block: Block): void {
  const effects = computeEffects(node, entry, block)
  const broken = effects.kind === 'violation' ? effects : applyEffects(node, entry, effects)
  if (broken !== undefined) throw new Error(`block ${entry.id}: ${broken.message}`)
}

/** The effects of the block after the tip, or the UTXO rule that it violates. */
function computeEffects(
  node: Nakamoto,
  entry: BlockEntry,
  block: Block,
): BlockEffects | RuleViolation {
  if (entry.effects !== undefined) return entry.effects
  const fresh = connectForEffects(node.coins.table, block, entry, node.chain)
  if (fresh.kind === 'effects') entry.effects = fresh
  return fresh
}

/** @returns the violation, if the block spends a coin that is not there */
function applyEffects(
  node: Nakamoto,
  entry: BlockEntry,
  effects: BlockEffects,
): RuleViolation | undefined {
  const after = node.coins.after(effects)
  if (typeof after === 'string') {
    return violation('coin-exists', `block ${entry.id} spends ${after}, no coin`)
  }
  node.coins = after
  const { spent, created, createdCoins, createdOwners } = effects
  for (let i = 0; i < spent.length; i += 1) node.ownCoins.delete(spent[i] as Outpoint)
  for (let i = 0; i < created.length; i += 1) {
    if (createdOwners[i] !== node.host.self) continue
    node.ownCoins.set(created[i] as Outpoint, createdCoins[i] as Coin)
  }
  return undefined
}

/** The effects of a stored, valid block. */
export function effectsOf(node: Nakamoto, entry: BlockEntry): BlockEffects {
  return entry.effects ?? recomputeEffects(node, entry)
}

/** Recomputes the effects of a block that was connected before this host started. */
function recomputeEffects(node: Nakamoto, entry: BlockEntry): BlockEffects {
  const { chain, noCoins } = node.index
  let coins = noCoins
  for (let height = 1; height <= entry.height; height += 1) {
    const at = entry.ancestor(height)
    const effects =
      at.effects ?? connectForEffects(coins.table, node.bodyOf(at) as Block, at, chain)
    if (effects.kind === 'violation') throw new Error(`block ${at.id}: ${effects.message}`)
    at.effects = effects
    coins = coins.after(effects) as CoinSet
  }
  return entry.effects as BlockEffects
}

/** Verifies a block's signatures, except for mempool transactions, which were verified on arrival. */
function checkSignatures(
  node: Nakamoto,
  entry: BlockEntry,
  block: Block,
  { inputCoins }: BlockEffects,
): RuleViolation | undefined {
  if (node.chain.verifyScripts !== undefined) {
    const costly = checkSignatureCost(block, inputCoins, scriptFlagsOf(node, entry))
    if (costly !== undefined) return costly
  }
  for (const [transaction, coins] of paymentsOf(block, inputCoins)) {
    if (isInMempool(node, transaction)) continue
    const broken = node.checkOwners(transaction, coins, entry)
    if (broken !== undefined) return broken
  }
  return undefined
}

/** The script verification flags for a block. */
export function scriptFlagsOf(node: Nakamoto, { id, height }: BlockEntry): ScriptFlags {
  return blockScriptFlags(node.chain, height, id)
}
