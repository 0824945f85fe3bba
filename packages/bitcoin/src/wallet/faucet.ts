import { subsidyAt, type TransactionOutput } from '@quorate/bitcoin-rules'
import { FaucetDry } from '../control-errors.ts'
import { sumOf } from '../policy/fees.ts'
import { ancestorsOf } from '../policy/mempool-graph.ts'
import { RpcError } from '../rpc-error.ts'
import { insufficientFunds, type WalletCoin } from './funding.ts'
import type { Wallet } from './wallet.ts'

/** The faucet mines at most this many blocks for one payment. The reward halves every 150. */
const maxBlocks = 1_000
/** The mempool accepts a chain of 25 transactions. The faucet leaves half of that to its recipients. */
const maxChainLength = 12
/** Bitcoin Core's messages for the failures that a new block ends. */
const fixedByMining: ReadonlySet<string> = new Set([insufficientFunds, 'too-long-mempool-chain'])

/** Pays any address on request. If it lacks coins, it mines until it has some. */
export class Faucet {
  readonly wallet: Wallet

  constructor(wallet: Wallet) {
    this.wallet = wallet
  }

  /**
   * P2PKH, so that its payments have no witness, and nodes that are still waiting for segwit relay them.
   */
  get scriptPubKey(): Uint8Array {
    const { keys } = this.wallet
    const [first = keys.next('legacy')] = keys.scripts.values()
    return first.scriptPubKey
  }

  /**
   * @param value satoshis
   * @returns the txid of the unconfirmed payment
   * @throws FaucetDry; RpcError if the mempool rejects the payment
   */
  pay(scriptPubKey: Uint8Array, value: number): string {
    if (!Number.isSafeInteger(value) || value < 1) {
      throw new RangeError(`an amount of ${value}: it must be a whole number of satoshis, from 1`)
    }
    return this.payAll([{ value, lockingScript: scriptPubKey }])
  }

  /** Makes all these payments in one transaction. */
  payAll(outputs: readonly TransactionOutput[]): string {
    const { wallet, scriptPubKey } = this
    const [wanted, reach] = [sumOf(outputs), this.#reach()]
    for (let mined = 0; wanted < reach && mined <= maxBlocks; mined += 1) {
      try {
        return wallet.pay({
          outputs,
          changeTo: scriptPubKey,
          // A test that has raised the fee rate expects the earlier payments to stay cheap.
          paysForAncestors: false,
          mayAdd: (coin) => this.#maySpend(coin),
        }).id
      } catch (error) {
        if (!(error instanceof RpcError && fixedByMining.has(error.message))) throw error
      }
      wallet.node.mine({ payTo: scriptPubKey })
    }
    throw new FaucetDry(
      `the faucet cannot pay ${wanted} satoshis and the fee: with new blocks it would have ${reach}`,
    )
  }

  #maySpend({ id, untrusted }: WalletCoin): boolean {
    const { machine } = this.wallet.node
    const pooled = machine.pool.get(id)
    return (
      !untrusted &&
      (pooled === undefined || ancestorsOf(machine, pooled).length + 1 < maxChainLength)
    )
  }

  /** The faucet's balance plus the subsidies that it could still mine. */
  #reach(): number {
    const { tip, chain } = this.wallet.node
    let sum = sumOf(this.wallet.coins().map(({ coin }) => coin))
    for (let i = 1; i <= maxBlocks - chain.coinbaseMaturity; i += 1)
      sum += subsidyAt(tip.height + i, chain)
    return sum
  }
}
