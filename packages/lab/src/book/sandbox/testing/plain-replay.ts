/**
 * What happened in a run of the sandbox, worked out again from the nodes' logs and chains. It uses none of the sandbox's
 * code, and neither the nodes' state machines nor their UTXO sets.
 */

import type { AnyNode, Checker, Moment, Output } from '@quorate/protocol-api'
import type { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import { ownerNode } from '@quorate/protocols/nakamoto/node-owner'
import type { Pbft } from '@quorate/protocols/pbft/pbft'
import type { Raft } from '@quorate/protocols/raft/raft'

export type Payee = 'A' | 'B'

interface Ledger {
  readonly balances: Record<string, number>
  /** The payment that got the money, and the number of blocks from it to the tip. In a log, that is infinite. */
  paid?: { readonly payee: Payee; readonly depth: number }
  readonly refused: Set<Payee>
  /** Who mined each block. */
  readonly miners: number[]
}

const emptyLedger = (Sam: number): Ledger => ({
  balances: { Sam, A: 0, B: 0 },
  refused: new Set(),
  miners: [],
})

export const payeeInCommand = (command: Uint8Array) =>
  /[AB]/.exec(String.fromCharCode(...command))?.[0] as Payee | undefined

export const accountOf = (script: Uint8Array) =>
  ({ 0: 'Sam', 100: 'A', 101: 'B' })[ownerNode(script)] ?? 'somebody else'

function replayLog(commands: readonly Uint8Array[]): Ledger {
  const ledger = emptyLedger(100)
  for (const payee of commands.map(payeeInCommand)) {
    if (payee === undefined || payee === ledger.paid?.payee) continue
    if (ledger.paid) ledger.refused.add(payee)
    else {
      Object.assign(ledger.balances, { Sam: 0, [payee]: 100 })
      ledger.paid = { payee, depth: Number.POSITIVE_INFINITY }
    }
  }
  return ledger
}

function replayChain(node: Nakamoto): Ledger {
  const ledger = emptyLedger(0)
  const unspent = new Map<string, { account: string; value: number }>()
  for (const [height, blockId] of node.activeChain.entries()) {
    const [coinbase, ...transactions] = node.blockOf(blockId)?.transactions ?? []
    for (const { lockingScript } of coinbase?.outputs ?? [])
      ledger.miners.push(ownerNode(lockingScript))
    for (const { id, inputs, outputs } of transactions) {
      for (const { previousId, previousIndex } of inputs) unspent.delete(previousId + previousIndex)
      for (const [index, { lockingScript, value }] of outputs.entries()) {
        const account = accountOf(lockingScript)
        unspent.set(id + index, { account, value })
        if (account === 'A' || account === 'B')
          ledger.paid = { payee: account, depth: node.activeChain.length - height }
      }
    }
  }
  for (const { account, value } of unspent.values())
    ledger.balances[account] = (ledger.balances[account] ?? 0) + value
  return ledger
}

/** Observes a run as a checker does. */
export class PlainReplay implements Checker {
  readonly property = 'plain replay'
  readonly kind = 'safety'
  readonly violation = undefined
  isSamHonest = true
  /** When an honest node first called each payment final. */
  readonly finalMicros = new Map<Payee, number>()
  /** Has `A3` if Ann's payment has ever had the money at node 3. */
  readonly everPaid = new Set<string>()
  /** Has `A` if a node has dropped the block with Ann's payment. */
  readonly dropped = new Set<Payee>()
  /** Has `A` if an honest node has ever dropped that block when it was six deep. */
  readonly droppedFinal = new Set<Payee>()
  readonly samsBlocks: string[] = []
  hasStrangersBlock = false
  readonly #protocol: string
  /** PBFT discards its log at checkpoints, so the entries are kept here. No node may commit other ones. */
  readonly #committed: Uint8Array[] = []
  readonly #ledgers = new Map<number, Ledger>()
  #hasOutput = false

  constructor(protocol: string) {
    this.#protocol = protocol
  }

  ledgerOf(node: AnyNode): Ledger {
    if (this.#protocol === 'nakamoto') return replayChain(node as Nakamoto)
    if (this.#protocol === 'pbft') return replayLog(this.#committed.slice(0, (node as Pbft).index))
    const { log, commitIndex } = node as Raft
    return replayLog(
      log
        .slice(0, commitIndex)
        .flatMap(({ content }) => (content.kind === 'write' ? [content.body] : [])),
    )
  }

  output(id: number, output: Output): void {
    this.#hasOutput = true
    if (output.kind === 'mined' && id === 0 && !this.isSamHonest) this.samsBlocks.push(output.block)
    const paid = this.#ledgers.get(id)?.paid
    if (output.kind === 'adopted' && paid && output.disconnected >= paid.depth) {
      this.dropped.add(paid.payee)
      if (paid.depth >= 6 && (id !== 0 || this.isSamHonest)) this.droppedFinal.add(paid.payee)
    }
    if (output.kind !== 'committed' || this.#protocol !== 'pbft') return
    this.#committed[output.index - 1] ??= output.command
    if (String(this.#committed[output.index - 1]) !== String(output.command))
      throw new Error(`the logs of PBFT differ at index ${output.index}`)
  }

  stepped(id: number, node: AnyNode, { timeMicros }: Moment): void {
    if (!this.#hasOutput) return
    this.#hasOutput = false
    const ledger = this.ledgerOf(node)
    const { paid, miners } = ledger
    this.#ledgers.set(id, ledger)
    if (paid) this.everPaid.add(paid.payee + id)
    if (id === 0 && !this.isSamHonest) return
    if (id !== 5 && miners.includes(5)) this.hasStrangersBlock = true
    if (paid && paid.depth >= 6 && !this.finalMicros.has(paid.payee))
      this.finalMicros.set(paid.payee, timeMicros)
  }
}
