import type { NodeId, ParameterValues } from '../model/index.ts'
import { withoutUnknownNames } from '../model/parameters.ts'
import { thrownText } from '../model/protocol-error.ts'
import { describeValue } from '../model/schema/mismatch.ts'
import { type Block, LinkedBlock, noBlocks } from './block.ts'
import type { ChainContext, ChainRules, ChainView } from './declaration.ts'

/** A rule or policy of the author has thrown, or has given an answer that cannot be right. */
export class RuleError extends Error {
  override readonly name = 'RuleError'
}

/** @param rule as a message names it: `the rule valid` */
export function ruleFailure(rule: string, height: number, error: unknown): RuleError {
  return new RuleError(`${rule} failed at height ${height}: ${thrownText(error)}`)
}

export function wrongResult(result: unknown, expected: string): RangeError {
  const given = result instanceof LinkedBlock ? `block ${result.height}` : describeValue(result)
  return new RangeError(`it returned ${given}, but must return ${expected}`)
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

  constructor(declared: ChainRules, nodes: number, parameters: ParameterValues) {
    this.declared = declared
    this.nodes = nodes
    this.parameters = withoutUnknownNames(parameters)
  }

  get intervalMs(): number {
    return this.parameters.intervalMs as number
  }

  viewAt(nowMs: number, children: ChainView['children']): ChainView {
    return { nodes: this.nodes, parameters: this.parameters, nowMs, children }
  }

  difficulty(parent: Block, maker: NodeId): number {
    const { declared, nodes, parameters } = this
    if (!declared.difficulty) return 1
    try {
      const result = declared.difficulty(parent, { nodes, parameters, maker })
      if (typeof result === 'number' && result > 0 && result < 1e60) return result
      throw wrongResult(result, 'a number above 0 and below 1e60')
    } catch (error) {
      throw ruleFailure('the rule difficulty', parent.height + 1, error)
    }
  }

  signAtMs(parent: Block, view: ChainView, maker: NodeId, random: () => number) {
    try {
      const result = this.declared.signAtMs?.(parent, { ...view, maker, random })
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
    try {
      return checkedUncles(this.declared.uncles(parent, view))
    } catch (error) {
      throw ruleFailure('the rule uncles', parent.height + 1, error)
    }
  }

  valid(block: Block, view: ChainView): boolean {
    // Without a rule for them, anybody could cite any number of blocks.
    if (block.uncles.length > 0 && !this.declared.uncles) return false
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
    const { declared, nodes, parameters } = this
    if (!declared.reward) return [[block.maker, 1]]
    try {
      const result = declared.reward(block, { nodes, parameters })
      if (Array.isArray(result) && result.every(isPayment)) return result
      throw wrongResult(result, 'pairs of a node and an amount, such as [[block.maker, 1]]')
    } catch (error) {
      throw ruleFailure('the rule reward', block.height, error)
    }
  }
}

function isPayment(payment: unknown): boolean {
  return Array.isArray(payment) && Number.isInteger(payment[0]) && Number.isFinite(payment[1])
}
