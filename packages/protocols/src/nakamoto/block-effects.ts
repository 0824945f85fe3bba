import type { Block } from '@quorate/bitcoin-rules/block'
import type { ChainParameters } from '@quorate/bitcoin-rules/chain-parameters'
import type { CoinChange } from '@quorate/bitcoin-rules/coin-set'
import type { Coins } from '@quorate/bitcoin-rules/coins'
import { connectBlock, disconnectBlock } from '@quorate/bitcoin-rules/ledger'
import type { RuleViolation } from '@quorate/bitcoin-rules/rule-violation'
import type { Coin, Outpoint } from '@quorate/bitcoin-rules/transaction-fields'
import type { NodeId } from '@quorate/protocol-api'
import type { BlockEntry } from './block-index.ts'
import { ownerNode } from './node-owner.ts'

/**
 * How connecting a block changes the UTXO set: the coins that it spends and creates. Apart from
 * signatures, this depends only on the block and its ancestors, so it is computed once for all nodes of
 * a host. It also serves as the undo data.
 */
export interface BlockEffects extends CoinChange {
  readonly kind: 'effects'
  /** The node that owns each created coin, or -1 if its owner is not a node. */
  readonly createdOwners: readonly NodeId[]
  /** The node that the first coinbase output pays, or -1 if it pays no node. */
  readonly miner: NodeId
  /** The coins that the transactions spend, in input order, for checking signatures. */
  readonly inputCoins: readonly Coin[]
  /** Satoshis. */
  readonly fees: number
}

/** The context in which the UTXO rules check the block after `parent`. */
export function ledgerContext(parent: BlockEntry, chain: ChainParameters) {
  return {
    parameters: chain,
    height: parent.height + 1,
    medianTimeAt: (height: number) => parent.ancestor(height).medianTime,
    // Each node checks signatures itself, by asking its host.
    signatures: 'skip',
  } as const
}

/**
 * Computes a block's effects by connecting it and disconnecting it again.
 * @param coins the UTXO set at the block's parent, which is left unchanged
 */
export function connectForEffects(
  coins: Coins,
  block: Block,
  entry: BlockEntry,
  chain: ChainParameters,
): BlockEffects | RuleViolation {
  const connected = connectBlock(coins, block, ledgerContext(entry.parent as BlockEntry, chain))
  if (connected.kind === 'violation') return connected
  const { undo, fees } = connected
  const within = new Set<Outpoint>()
  for (const { creates } of block.transactions) for (const outpoint of creates) within.add(outpoint)
  const spent: Outpoint[] = []
  const spentCoins: Coin[] = []
  let input = 0
  for (const { spends } of block.transactions.slice(1)) {
    for (const outpoint of spends) {
      if (!within.has(outpoint)) {
        spent.push(outpoint)
        spentCoins.push(undo.spent[input] as Coin)
      }
      input += 1
    }
  }
  // Two blocks of 2010 overwrote existing coins. Treat those coins as spent.
  for (const [outpoint, coin] of undo.overwritten) {
    spent.push(outpoint)
    spentCoins.push(coin)
  }
  const created = [...within].filter((outpoint) => coins.has(outpoint))
  const createdCoins = created.map((outpoint) => coins.get(outpoint) as Coin)
  disconnectBlock(coins, block, undo)
  const miner = minerOf(block)
  return {
    kind: 'effects',
    spent,
    spentCoins,
    created,
    createdCoins,
    createdOwners: createdCoins.map((coin) => ownerNode(coin.lockingScript)),
    miner,
    inputCoins: undo.spent,
    fees,
  }
}

function minerOf({ transactions }: Block): NodeId {
  const reward = transactions[0]?.outputs[0]
  return reward === undefined ? -1 : ownerNode(reward.lockingScript)
}
