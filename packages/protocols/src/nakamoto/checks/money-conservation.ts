import type { CoinSet } from '@quorate/bitcoin-rules/coin-set'
import type { Outpoint } from '@quorate/bitcoin-rules/transaction-fields'
import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Nakamoto } from '../nakamoto.ts'
import { ownerNode } from '../node-owner.ts'
import type { AuditedBlock, ChainAuditor } from './chain-auditor.ts'
import { sumOf } from './specification/money.ts'

/**
 * Conservation of money, for each node:
 *
 * - Its coins add up to the subsidies up to its tip, less any fees that no coinbase claimed.
 * - Its UTXO set equals the one that the auditor computes independently.
 * - Its wallet has exactly the coins that it owns.
 */
export class MoneyConservation implements Checker<Nakamoto> {
  readonly property = 'conservation of money'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly auditor: ChainAuditor

  constructor(auditor: ChainAuditor) {
    this.auditor = auditor
  }

  finished(nodes: ReadonlyMap<NodeId, Nakamoto>, moment: Moment): void {
    // Group by tip, so that the auditor's UTXO set moves along each branch once.
    const byTip = new Map<AuditedBlock, [NodeId, Nakamoto][]>()
    for (const entry of nodes) {
      const tip = this.auditor.get(entry[1].tip.id)
      if (tip === undefined || tip.fault !== undefined) continue
      const same = byTip.get(tip)
      if (same === undefined) byTip.set(tip, [entry])
      else same.push(entry)
    }
    for (const [tip, holders] of byTip) {
      // Nodes on one chain hold one set.
      const owners = new Map<CoinSet, CoinsByOwner>()
      for (const [id, node] of holders) {
        const known = owners.get(node.coins)
        const byOwner = known ?? coinsByOwner(node.coins)
        const fault = faultOfWallet(node, byOwner)
        if (fault !== undefined) this.report(id, moment, `node ${id} ${fault}`)
        if (known !== undefined) continue
        owners.set(node.coins, byOwner)
        this.count(id, node, tip, moment)
        this.compare(id, node, tip, moment)
      }
    }
  }

  private count(id: NodeId, node: Nakamoto, tip: AuditedBlock, moment: Moment): void {
    const supply = sumOf(node.coins.table)
    if (supply === tip.supply && node.coins.size === tip.coins) return
    const has = `${supply} satoshis in ${node.coins.size} coins`
    const right = `${tip.supply} in ${tip.coins}`
    this.report(
      id,
      moment,
      `node ${id} has ${has} at height ${tip.height}, where there are ${right}`,
    )
  }

  private compare(id: NodeId, node: Nakamoto, tip: AuditedBlock, moment: Moment): void {
    for (const [outpoint, coin] of this.auditor.coinsAfter(tip)) {
      const own = node.coins.get(outpoint)
      if (own?.value === coin.value && own.height === coin.height) continue
      this.report(id, moment, `node ${id} has not the coin ${outpoint} as its chain made it`)
      return
    }
  }

  private report(node: NodeId, moment: Moment, message: string): void {
    this.violation ??= { property: this.property, message, nodes: [node], events: [moment.event] }
  }
}

type CoinsByOwner = ReadonlyMap<NodeId, readonly Outpoint[]>

function coinsByOwner(coins: CoinSet): CoinsByOwner {
  const byOwner = new Map<NodeId, Outpoint[]>()
  for (const [outpoint, { lockingScript }] of coins.table) {
    const owner = ownerNode(lockingScript)
    const own = byOwner.get(owner)
    if (own === undefined) byOwner.set(owner, [outpoint])
    else own.push(outpoint)
  }
  return byOwner
}

/**
 * Checks that a wallet holds exactly the coins that its chain gives it. Returns what is wrong, if
 * anything.
 */
export function faultOfWallet(
  { coins, ownCoins, host }: Nakamoto,
  byOwner = coinsByOwner(coins),
): string | undefined {
  const own = byOwner.get(host.self) ?? []
  const missing = own.find((outpoint) => !ownCoins.has(outpoint))
  if (missing !== undefined) return `has the coin ${missing}, but its wallet has not`
  if (own.length === ownCoins.size) return undefined
  return `has ${ownCoins.size} coins in its wallet, where its chain gives it ${own.length}`
}
