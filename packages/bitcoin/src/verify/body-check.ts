import {
  type Block,
  type ChainParameters,
  type Coins,
  checkBlock,
  checkBlockInContext,
  checkSignatureCost,
  connectBlock,
  consensusRules,
  decodeBlock,
  medianTimePast,
  type RuleViolation,
  totalSupply,
} from '@quorate/bitcoin-rules'
import {
  blockScriptFlags,
  type ScriptFlags,
  type VerifyScripts,
} from '@quorate/bitcoin-rules/script'
import { DecodeError } from '@quorate/protocol-api'
import type { BrokenRule } from './chain-report.ts'
import { ScriptCheck } from './script-check.ts'

/** How many blocks the median time is taken over. */
const medianSpan = 11

/** The headers of a chain, as the rules for blocks look back at them. */
export interface BlockTimes {
  readonly firstHeight: number
  timeAt(height: number): number
}

/**
 * Checks block bodies in order: their contents and size, the UTXO rules if the chain is known from
 * genesis, and the scripts wherever the spent outputs are known.
 */
export class BodyCheck {
  transactions = 0
  /** The transactions that spend something, which are all but the coinbases. */
  payments = 0
  readonly #chain: ChainParameters
  readonly #times: BlockTimes
  readonly #scripts: ScriptCheck | undefined
  readonly #coins: Coins | undefined

  constructor(chain: ChainParameters, times: BlockTimes, verifyScripts: VerifyScripts | undefined) {
    this.#chain = chain
    this.#times = times
    this.#scripts = verifyScripts && new ScriptCheck(verifyScripts)
    this.#coins = times.firstHeight === 0 ? new Map() : undefined
  }

  get money(): { readonly coins: number; readonly satoshis: number } | undefined {
    const coins = this.#coins
    return coins && { coins: coins.size, satoshis: totalSupply(coins) }
  }

  /** The payments whose scripts have passed. */
  get scriptsChecked(): number {
    return this.#scripts?.checked ?? 0
  }

  /** The rule that the block at this height violates, if any. Earlier blocks must have been checked. */
  check(bytes: Uint8Array, height: number): BrokenRule | undefined {
    const block = decoded(bytes)
    if (!('transactions' in block)) return { ...block, height }
    const flags = blockScriptFlags(this.#chain, height, block.id)
    const broken =
      checkBlock(block, this.#chain) ??
      checkBlockInContext(block, height, this.#medianBefore(block, height), this.#chain) ??
      this.#connect(block, height, flags) ??
      this.#scripts?.check(block, flags)
    if (broken !== undefined) return brokenRule(broken, height)
    this.transactions += block.transactions.length
    this.payments += block.transactions.length - 1
    return undefined
  }

  /** Runs the context-free checks on a block that is not on the chain. */
  checkAlone(bytes: Uint8Array): BrokenRule | undefined {
    const block = decoded(bytes)
    if (!('transactions' in block)) return block
    const broken = checkBlock(block, this.#chain)
    if (broken !== undefined) return brokenRule(broken, undefined)
    this.payments += block.transactions.length - 1
    return undefined
  }

  /** The genesis block's output is not in the UTXO set. */
  #connect(block: Block, height: number, flags: ScriptFlags): RuleViolation | undefined {
    const coins = this.#coins
    if (coins === undefined || height === 0) return undefined
    const connected = connectBlock(coins, block, {
      parameters: this.#chain,
      height,
      medianTimeAt: (at) => medianTimePast(this.#times, at),
      signatures: 'skip',
    })
    if (connected.kind === 'violation') return connected
    return checkSignatureCost(block, connected.undo.spent, flags)
  }

  /**
   * The median time past before a block. If too few headers are known, this is the latest possible
   * value, one second before the block, so that no final transaction is rejected.
   */
  #medianBefore({ header }: Block, height: number): number {
    const { firstHeight } = this.#times
    const isKnown = firstHeight === 0 ? height > 0 : height - medianSpan >= firstHeight
    return isKnown ? medianTimePast(this.#times, height - 1) : header.time - 1
  }
}

export function brokenRule(
  { rule, message, core }: RuleViolation,
  height: number | undefined,
): BrokenRule {
  return { height, rule, states: consensusRules[rule].states, message, core }
}

/** A violation for bytes or frames that do not decode to a block. */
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
