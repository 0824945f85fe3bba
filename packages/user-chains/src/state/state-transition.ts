import { shortened } from '@quorate/primitives/shortened-text'
import { isUtf8, readUtf8 } from '@quorate/primitives/utf8'
import type { NodeId } from '@quorate/protocol-api'
import {
  nonceLabel,
  splitNonce,
  withoutNonce,
} from '@quorate/protocol-api/contract/transaction-nonce'
import type { Block } from '../block.ts'
import type { ApplyContext, StateRules } from '../declaration.ts'
import { Context } from '../rule-arguments.ts'
import { type RuleError, type Rules, ruleFailure, wrongResult } from '../rules.ts'
import { type ChangedState, Draft } from './draft.ts'
import { impurityCause, trapVariants, withTraps } from './traps.ts'

/** A reason may quote the transaction, and goes into logs and replies. */
const maxReasonCharacters = 300

/** By a chain's declaration: why the rule `apply` is impure for each of these texts. */
const impureExamples = new WeakMap<object, Map<string, string>>()

/** The block that a transaction is in, or would be in. */
type BlockPosition = Pick<Block, 'height' | 'maker'>

/** Calls the rules that change the state. A call takes effect as a whole, or not at all. */
export class StateTransition {
  readonly #rules: Rules
  readonly #declared: StateRules
  readonly #target: ChangedState
  readonly #context: ApplyContext
  readonly #onFailure: (error: RuleError) => void

  /** @param onFailure called if a rule throws, or returns or stores a wrong value */
  constructor(
    rules: Rules,
    { height, maker }: BlockPosition,
    target: ChangedState,
    onFailure: (error: RuleError) => void,
  ) {
    this.#rules = rules
    this.#declared = rules.declared as StateRules
    this.#target = target
    this.#context = Object.freeze(Object.assign(new Context(rules), { height, maker }))
    this.#onFailure = onFailure
  }

  /** @returns why the transaction is refused, or undefined if it was applied */
  apply(transaction: Uint8Array): string | undefined {
    const text = textOf(transaction)
    if (text === undefined) return 'it is not text in UTF-8'
    const draft = new Draft(this.#target)
    try {
      const result: unknown = this.#declared.apply?.(draft.state, withoutNonce(text), this.#context)
      if (typeof result === 'string' && result !== '') return encodable(result)
      if (result !== undefined)
        throw wrongResult(result, 'nothing to accept the transaction, or a sentence to refuse it')
      draft.commit()
      return undefined
    } catch (error) {
      return encodable(this.#fail(`the rule apply, given ${quotedTransaction(text)},`, error))
    }
  }

  /**
   * Tries a transaction at least twice without applying it. A rule that is not pure would give the nodes different states.
   * @returns a reason to refuse the transaction if the results differ
   */
  impurityOf(transaction: Uint8Array): string | undefined {
    const text = textOf(transaction) ?? ''
    const cause =
      impureExamples.get(this.#declared)?.get(withoutNonce(text)) ?? this.#causeOf(transaction)
    if (cause === undefined) return undefined
    const problem = `it is impure: two calls with the same state had different results, because ${cause}`
    return encodable(
      this.#fail(`the rule apply, given ${quotedTransaction(text)},`, new RangeError(problem)),
    )
  }

  /**
   * Like `impurityOf`, for a transaction that is tried before any run. Only a rule's first call may differ from the
   * others, as it does if the rule keeps the texts that it has seen in a variable. So the runs are told the result.
   */
  isImpureExample(transaction: Uint8Array): boolean {
    const known = impureExamples.get(this.#declared) ?? new Map<string, string>()
    const text = withoutNonce(textOf(transaction) ?? '')
    const cause = known.get(text) ?? this.#causeOf(transaction)
    if (cause !== undefined) impureExamples.set(this.#declared, known.set(text, cause))
    return cause !== undefined
  }

  /** Why trials of the transaction differ; undefined if they do not. */
  #causeOf(transaction: Uint8Array): string | undefined {
    const first = this.#trial(transaction, 0)
    const trials = first.call ? trapVariants : 2
    for (let variant = 1; variant < trials; variant += 1) {
      const { result, call = first.call } = this.#trial(transaction, variant)
      if (result !== first.result) return impurityCause(call)
    }
    return undefined
  }

  #trial(transaction: Uint8Array, variant: number) {
    const { before, changes } = this.#target
    const target = { before: (key: string) => changes.get(key) ?? before(key), changes: new Map() }
    const transition = new StateTransition(this.#rules, this.#context, target, () => {})
    return withTraps(variant, (caught) => {
      const reason = transition.apply(transaction)
      return { result: JSON.stringify([reason, ...target.changes]), ...caught }
    })
  }

  /** A payment for which the rule `applyReward` fails is left out, since an invalid block would stop the chain. */
  payRewards(block: Block): void {
    if (!this.#declared.applyReward) return
    for (const [node, amount] of this.#rules.reward(block)) this.#pay(node, amount)
  }

  #pay(node: NodeId, amount: number): void {
    const draft = new Draft(this.#target)
    try {
      const result: unknown = this.#declared.applyReward?.(draft.state, node, amount, this.#context)
      if (result !== undefined) throw wrongResult(result, 'nothing')
      draft.commit()
    } catch (error) {
      this.#fail('the rule applyReward', error)
    }
  }

  #fail(rule: string, error: unknown): string {
    const failure = ruleFailure(rule, this.#context.height, error)
    this.#onFailure(failure)
    return failure.message
  }
}

export function textOf(transaction: Uint8Array): string | undefined {
  const { length } = transaction
  return isUtf8(transaction, 0, length) ? readUtf8(transaction, 0, length) : undefined
}

export function quoted(text: string): string {
  return JSON.stringify(shortened(text, 60))
}

/** A stored transaction as its user gave it: `"alice pays bob 5" (nonce 2)`. */
export function quotedTransaction(stored: string): string {
  const { text, nonce } = splitNonce(stored)
  return quoted(text) + nonceLabel(nonce)
}

/** Half of a surrogate pair cannot be encoded in a reply. */
function encodable(reason: string): string {
  return reason.slice(0, maxReasonCharacters).replace(/\p{Surrogate}/gu, '\uFFFD')
}
