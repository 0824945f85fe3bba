import { type AnyNodeClass, type ParameterValues, Random } from '@quorate/protocol-api'
import type { ChainRules } from '../declaration.ts'
import { RuleError, Rules } from '../rules.ts'
import { type SteadyPace, steadyPaceOf } from './steady-pace.ts'

/** The rules of each mined chain that `defineChain` has made, by its honest node class. */
export const minedChains = new WeakMap<AnyNodeClass, MinedChain>()

/** A sweep or a check makes thousands of runs, with far fewer different settings. */
const maxCachedPaces = 256

/** What a simulated run may ask about the rules of a mined chain. */
export class MinedChain {
  readonly #declared: ChainRules
  readonly #paces = new Map<string, SteadyPace | undefined>()

  constructor(declared: ChainRules) {
    this.#declared = declared
  }

  /** Undefined if a rule fails. A run that gets so far reports that itself. */
  steadyPace(parameters: ParameterValues, hashShares: readonly number[]): SteadyPace | undefined {
    const key = JSON.stringify([parameters, hashShares])
    if (this.#paces.has(key)) return this.#paces.get(key)
    if (this.#paces.size >= maxCachedPaces) this.#paces.clear()
    const rules = new Rules(this.#declared, hashShares.length, parameters)
    try {
      this.#paces.set(key, steadyPaceOf(rules, hashShares, new Random(1).split('steady')))
    } catch (error) {
      if (!(error instanceof RuleError)) throw error
      this.#paces.set(key, undefined)
    }
    return this.#paces.get(key)
  }
}
