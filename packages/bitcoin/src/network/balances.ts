import { isMature, type Outpoint, type Transaction } from '@quorate/bitcoin-rules'
import { equalBytes } from '@quorate/protocol-api'
import type { RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { sumOf } from '../policy/fees.ts'
import type { Balance } from './network-status.ts'
import { partyOf } from './parties.ts'

/**
 * The balance of any script, by the rules with which a wallet chooses its coins.
 * @param reserved coins that count as spent, although no payment in the mempool spends them
 */
export function balanceOf(
  node: RegtestNode,
  scriptPubKey: Uint8Array,
  reserved: ReadonlySet<Outpoint>,
): Balance {
  const { machine, history, tip, chain } = node
  const isOwn = (output: { lockingScript: Uint8Array }) =>
    equalBytes(output.lockingScript, scriptPubKey)
  const isPaidByOwner = (transaction: Transaction) => node.spentBy(transaction).every(isOwn)
  const sums = { confirmed: 0, spendable: 0, immature: 0, incoming: 0 }
  for (const { transaction } of history.ofScript(scriptHashOf(scriptPubKey))) {
    for (const outpoint of transaction.creates) {
      const coin = machine.coins.get(outpoint)
      if (coin === undefined || !isOwn(coin)) continue
      sums.confirmed += coin.value
      if (!machine.spenders.has(outpoint) && !reserved.has(outpoint))
        sums[isMature(coin, tip.height, chain) ? 'spendable' : 'immature'] += coin.value
    }
  }
  for (const entry of machine.mempool.pool.values()) {
    if (!entry.transaction.outputs.some(isOwn)) continue
    const coins = node
      .unspentOf(entry.transaction)
      .flatMap(({ outpoint, coin }) => (reserved.has(outpoint) ? [] : coin))
    const lineage = machine.mempool.withAncestors(entry).map(({ transaction }) => transaction)
    sums[lineage.every(isPaidByOwner) ? 'spendable' : 'incoming'] += sumOf(coins.filter(isOwn))
  }
  return { ...partyOf(node, scriptPubKey), ...sums }
}

/** The balances of all scripts that have coins in the active chain. */
export function allBalances(node: RegtestNode, reserved: ReadonlySet<Outpoint>): Balance[] {
  const scripts = new Map<string, Uint8Array>()
  for (const { lockingScript } of node.machine.coins.table.values())
    scripts.set(scriptHashOf(lockingScript), lockingScript)
  return Array.from(scripts.values(), (script) => balanceOf(node, script, reserved))
}
