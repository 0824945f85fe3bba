import { UnknownNameError } from '@quorate/primitives/unknown-names'
import type { NodeId, ParameterValues } from '@quorate/protocol-api'
import { withoutUnknownNames } from '@quorate/protocol-api/contract/parameters'
import { thrownText } from '@quorate/protocol-api/contract/protocol-error'
import { describeValue } from '@quorate/protocol-api/contract/schema/mismatch'
import { type Block, LinkedBlock, noBlocks } from './block.ts'
import { countOperations, operationsPerCall } from './budget.ts'
import type { ChainContext, ChainRules, ChainView, DifficultyContext } from './declaration.ts'
import {
  Context,
  difficultyContextOf,
  type KnownBlocks,
  type NextBlock,
  View,
  ViewOfMaker,
} from './rule-arguments.ts'
import { TimestampLimits } from './timestamp-limit.ts'

/** A rule or policy of the author has thrown, or has given an answer that cannot be right. */
export class RuleError extends Error {
  override readonly name = 'RuleError'
}

/** A rule lacks a `return` or misspells a name. It fails whenever that line is reached, so no attack is to blame. */
export class RuleMistake extends RuleError {}

class MissingResultError extends RangeError {}

/** @param rule as a message names it: `the rule valid` */
export function ruleFailure(rule: string, height: number, error: unknown): RuleError {
  const isMistake = error instanceof UnknownNameError || error instanceof MissingResultError
  const message = `${rule} failed at height ${height}: ${thrownText(error)}`
  return isMistake ? new RuleMistake(message) : new RuleError(message)
}

export function wrongResult(result: unknown, expected: string): RangeError {
  if (typeof result === 'bigint')
    return new RangeError(`it returned the BigInt ${result}n, but must return ${expected}`)
  const given = result instanceof LinkedBlock ? `block ${result.height}` : describeValue(result)
  const message = `it returned ${given}, but must return ${expected}`
  return result === undefined ? new MissingResultError(message) : new RangeError(message)
}

export function checkedUncles<Data>(result: unknown): readonly LinkedBlock<Data>[] {
  if (Array.isArray(result) && result.every((one) => one instanceof LinkedBlock)) return result
  throw wrongResult(result, 'an array of blocks')
}

const defaultConfirmations = 6

/** An author's rules with their defaults, for given parameters. Every method throws `RuleError`. */
export class Rules implements ChainContext {
  readonly declared: ChainRules
  readonly nodes: number
  readonly parameters: ChainContext['parameters']
  readonly timestampLimits = new TimestampLimits()
  readonly #context: ChainContext
  readonly #next: NextBlock = { maker: 0, timeMs: 0, makerReads: 0, timeReads: 0 }
  readonly #difficultyContext: DifficultyContext

  constructor(declared: ChainRules, nodes: number, parameters: ParameterValues) {
    this.declared = declared
    this.nodes = nodes
    this.parameters = withoutUnknownNames(parameters)
    this.#context = new Context(this)
    this.#difficultyContext = difficultyContextOf(this, this.#next)
  }

  get intervalMs(): number {
    return this.parameters.intervalMs as number
  }

  /** Whether the rule `difficulty` has read the timestamp in any call so far. If not, no result depended on it. */
  get hasReadTimestamp(): boolean {
    return this.#next.timeReads > 0
  }

  /** Likewise for the maker. */
  get hasReadMaker(): boolean {
    return this.#next.makerReads > 0
  }

  /** Whether the difficulty of this block depends on its timestamp. Unlike `hasReadTimestamp`, it ignores earlier calls. */
  readsTimestamp(parent: Block, maker: NodeId, timeMs: number): boolean {
    const before = this.#next.timeReads
    this.uncheckedDifficulty(parent, maker, timeMs)
    return this.#next.timeReads > before
  }

  viewAt(nowMs: number, known: KnownBlocks): ChainView {
    return new View(this, nowMs, known)
  }

  /** A block with the difficulty that the rules give it. Ask `valid` before you use that. */
  newBlock<Data>(
    parent: LinkedBlock<Data>,
    maker: NodeId,
    timeMs: number,
    hash: number,
  ): LinkedBlock<Data> {
    return new LinkedBlock(
      parent,
      maker,
      timeMs,
      this.uncheckedDifficulty(parent, maker, timeMs),
      hash,
    )
  }

  /** Changes the timestamp of a block that is still being made, and its difficulty if that depends on it. */
  stamp(block: LinkedBlock, timeMs: number): void {
    block.timeMs = timeMs
    if (!this.hasReadTimestamp) return
    block.difficulty = this.uncheckedDifficulty(block.parent, block.maker, timeMs)
    block.work = block.parent.work + block.difficulty
  }

  /**
   * The rule `difficulty` may rely on `valid`, for example to divide by the time since the parent. So if it fails for
   * some timestamp, the difficulty is infinite, and that is a mistake only if `valid` accepts the block.
   */
  uncheckedDifficulty(parent: Block, maker: NodeId, timeMs: number): number {
    const readsBefore = this.#next.timeReads
    try {
      const result = this.#askDifficulty(parent, maker, timeMs)
      if (isDifficulty(result)) return result
    } catch {
      // An error takes long to word, so that is left to the call that reports it.
    }
    const hasRead = this.#next.timeReads > readsBefore
    return hasRead ? Number.POSITIVE_INFINITY : this.difficulty(parent, maker, timeMs)
  }

  difficulty(parent: Block, maker: NodeId, timeMs: number): number {
    try {
      const result = this.#askDifficulty(parent, maker, timeMs)
      if (isDifficulty(result)) return result
      throw wrongResult(result, 'a number above 0 and below 1e60')
    } catch (error) {
      throw ruleFailure('the rule difficulty', parent.height + 1, error)
    }
  }

  #askDifficulty(parent: Block, maker: NodeId, timeMs: number): unknown {
    const { declared } = this
    if (!declared.difficulty) return 1
    const { nextDifficulty } = parent as LinkedBlock
    if (nextDifficulty > 0) return nextDifficulty
    const next = this.#next
    const readsBefore = next.makerReads + next.timeReads
    next.maker = maker
    next.timeMs = timeMs
    countOperations(operationsPerCall)
    const result = declared.difficulty(parent, this.#difficultyContext)
    if (next.makerReads + next.timeReads === readsBefore && isDifficulty(result))
      (parent as LinkedBlock).nextDifficulty = result
    return result
  }

  signAtMs(parent: Block, view: ChainView, maker: NodeId, random: () => number) {
    try {
      const result = this.declared.signAtMs?.(
        parent,
        Object.assign(new ViewOfMaker(view, maker), { random }),
      )
      if (result === undefined) return undefined
      // Otherwise a signer could make any number of blocks in no time.
      if (Number.isFinite(result) && result > parent.timeMs) return Math.ceil(result)
      throw wrongResult(result, `a time after the parent's ${parent.timeMs}, or undefined`)
    } catch (error) {
      throw ruleFailure('the rule signAtMs', parent.height + 1, error)
    }
  }

  uncles<Data>(parent: LinkedBlock<Data>, view: ChainView): readonly LinkedBlock<Data>[] {
    if (!this.declared.uncles) return noBlocks
    countOperations(operationsPerCall)
    try {
      return checkedUncles(this.declared.uncles(parent, view))
    } catch (error) {
      throw ruleFailure('the rule uncles', parent.height + 1, error)
    }
  }

  valid(block: Block, view: ChainView): boolean {
    const isValid = this.#isValid(block, view)
    // This call throws the error that was put off.
    if (isValid && block.difficulty === Number.POSITIVE_INFINITY)
      this.difficulty(block.parent, block.maker, block.timeMs)
    return isValid
  }

  #isValid(block: Block, view: ChainView): boolean {
    // Without a rule for them, anybody could cite any number of blocks.
    if (block.uncles.length > 0 && !this.declared.uncles) return false
    countOperations(operationsPerCall)
    if (!this.declared.valid) return true
    try {
      const result = this.declared.valid(block, view)
      if (typeof result === 'boolean') return result
      throw wrongResult(result, 'true or false')
    } catch (error) {
      throw ruleFailure('the rule valid', block.height, error)
    }
  }

  head<B extends Block>(current: B, added: B, view: ChainView): B {
    countOperations(operationsPerCall)
    if (!this.declared.head) return added.work > current.work ? added : current
    try {
      const result = this.declared.head(current, added, view)
      if (result instanceof LinkedBlock) return result as Block as B
      throw wrongResult(result, 'a block')
    } catch (error) {
      throw ruleFailure('the rule head', added.height, error)
    }
  }

  final<Data>(head: LinkedBlock<Data>, view: ChainView): LinkedBlock<Data> | undefined {
    const { declared } = this
    countOperations(operationsPerCall)
    if (!declared.final)
      return declared.signAtMs ? undefined : head.ancestor(defaultConfirmations - 1)
    try {
      const result = declared.final(head, view)
      if (result === undefined) return undefined
      if (result instanceof LinkedBlock && result.leadsTo(head)) return result
      throw wrongResult(result, "a block of the head's chain, or undefined")
    } catch (error) {
      throw ruleFailure('the rule final', head.height, error)
    }
  }

  reward(block: Block): readonly (readonly [NodeId, number])[] {
    const { declared } = this
    if (!declared.reward) return [[block.maker, 1]]
    countOperations(operationsPerCall)
    try {
      const result = declared.reward(block, this.#context)
      if (Array.isArray(result) && result.every(isPayment)) return result
      throw wrongResult(result, 'pairs of a node and an amount, such as [[block.maker, 1]]')
    } catch (error) {
      throw ruleFailure('the rule reward', block.height, error)
    }
  }
}

function isDifficulty(result: unknown): result is number {
  return typeof result === 'number' && result > 0 && result < 1e60
}

function isPayment(payment: unknown): boolean {
  return Array.isArray(payment) && Number.isInteger(payment[0]) && Number.isFinite(payment[1])
}
