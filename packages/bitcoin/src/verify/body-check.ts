import {
  type Block,
  type ChainParameters,
  type Coins,
  checkBlock,
  checkBlockInContext,
  checkScripts,
  checkSignatureCost,
  connectBlock,
  consensusRules,
  decodeBlock,
  medianTimePast,
  paymentsOf,
  type RuleViolation,
  totalSupply,
} from '@quorate/core/bitcoin-rules'
import { blockScriptFlags, type VerifyScripts } from '@quorate/core/bitcoin-rules/script'
import { DecodeError } from '@quorate/core/model'
import type { BrokenRule } from './chain-report.ts'

/** How many blocks the median time is taken over. */
const medianSpan = 11

/** The headers of a chain, as the rules for blocks look back at them. */
export interface BlockTimes {
  readonly firstHeight: number
  timeAt(height: number): number
}

/**
 * Checks blocks one after the other, without their headers: what they hold, how large they are, and what
 * they do to the money if the chain is known from its beginning.
 */
export class BodyCheck {
  transactions = 0
  readonly #chain: ChainParameters
  readonly #times: BlockTimes
  readonly #verifyScripts: VerifyScripts | undefined
  readonly #coins: Coins | undefined

  constructor(chain: ChainParameters, times: BlockTimes, verifyScripts: VerifyScripts | undefined) {
    this.#chain = chain
    this.#times = times
    this.#verifyScripts = verifyScripts
    this.#coins = times.firstHeight === 0 ? new Map() : undefined
  }

  get money(): { readonly coins: number; readonly satoshis: number } | undefined {
    const coins = this.#coins
    return coins && { coins: coins.size, satoshis: totalSupply(coins) }
  }

  /** What the block at this height breaks, if anything. Those before it were checked. */
  check(bytes: Uint8Array, height: number): BrokenRule | undefined {
    const block = decoded(bytes)
    if (!('transactions' in block)) return { ...block, height }
    const broken =
      checkBlock(block, this.#chain) ??
      checkBlockInContext(block, height, this.#medianBefore(block, height), this.#chain) ??
      this.#connect(block, height)
    if (broken !== undefined) return brokenRule(broken, height)
    this.transactions += block.transactions.length
    return undefined
  }

  /** The money of the genesis block was never there. */
  #connect(block: Block, height: number): RuleViolation | undefined {
    const coins = this.#coins
    if (coins === undefined || height === 0) return undefined
    const connected = connectBlock(coins, block, {
      parameters: this.#chain,
      height,
      medianTimeAt: (at) => medianTimePast(this.#times, at),
      signatures: 'skip',
    })
    if (connected.kind === 'violation') return connected
    const { spent } = connected.undo
    const flags = blockScriptFlags(this.#chain, height, block.id)
    const costly = checkSignatureCost(block, spent, flags)
    if (costly !== undefined || this.#verifyScripts === undefined) return costly
    for (const [transaction, outputs] of paymentsOf(block, spent)) {
      const broken = checkScripts(transaction, outputs, this.#verifyScripts, flags)
      if (broken !== undefined) return broken
    }
    return undefined
  }

  /**
   * The median time before a block. Where too few headers are known for it, the latest that it can be: a
   * second before the block itself. So no transaction is taken for locked that is not.
   */
  #medianBefore({ header }: Block, height: number): number {
    const { firstHeight } = this.#times
    const isKnown = firstHeight === 0 ? height > 0 : height - medianSpan >= firstHeight
    return isKnown ? medianTimePast(this.#times, height - 1) : header.time - 1
  }
}

/** What a block breaks by itself, whatever chain it is on. */
export function checkAlone(bytes: Uint8Array, chain: ChainParameters): BrokenRule | undefined {
  const block = decoded(bytes)
  if (!('transactions' in block)) return block
  const broken = checkBlock(block, chain)
  return broken && brokenRule(broken, undefined)
}

export function brokenRule(
  { rule, message, core }: RuleViolation,
  height: number | undefined,
): BrokenRule {
  return { height, rule, states: consensusRules[rule].states, message, core }
}

/** Bytes that are no block, or frames that lead to none. */
export function brokenEncoding(message: string, height: number | undefined): BrokenRule {
  const states = 'a block is its header and its transactions, and nothing else'
  return { height, rule: 'encoding', states, message, core: 'Block decode failed' }
}

function decoded(bytes: Uint8Array): Block | BrokenRule {
  try {
    return decodeBlock(bytes)
  } catch (error) {
    if (error instanceof DecodeError) return brokenEncoding(error.message, undefined)
    throw error
  }
}
