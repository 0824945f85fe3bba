import { parameterValues } from '@quorate/protocol-api'
import { builtInPolicy, type PolicyChoices, policyParameters } from './built-in-policies.ts'
import type { ChainDeclaration, MiningPolicy } from './declaration.ts'
import type { Rules } from './rules.ts'

/** A way to cheat, as `quorate run` names it. */
export interface Strategy {
  /** `cheating`, or the name of an author's policy. */
  readonly attack: string
  /** For `cheating`: the choices that differ from selfish mining. */
  readonly parameters: Partial<PolicyChoices>
}

export const selfishMining: Strategy = { attack: 'cheating', parameters: {} }
export const honestMining: Strategy = { attack: 'cheating', parameters: { attackWithholds: 0 } }

export function withChoices(strategy: Strategy, choices: Partial<PolicyChoices>): Strategy {
  const all = Object.entries({ ...strategy.parameters, ...choices })
  const differs = ([key, one]: [string, number]) =>
    policyParameters[key as keyof PolicyChoices].initial !== one
  return {
    ...strategy,
    parameters: Object.fromEntries(all.filter(differs).sort(([a], [b]) => (a < b ? -1 : 1))),
  }
}

export const isAuthors = ({ attack }: Strategy) => attack !== 'cheating'

const policiesOf = ({ declared }: Rules) => (declared as ChainDeclaration).policies ?? {}

export function authorsStrategies(rules: Rules): Strategy[] {
  return Object.keys(policiesOf(rules)).map((attack) => ({ attack, parameters: {} }))
}

export const keyOf = (strategy: Strategy) => JSON.stringify(strategy)

export function distinct(all: readonly Strategy[]): Strategy[] {
  return [...new Map(all.map((one) => [keyOf(one), one])).values()]
}

export function policyOf(rules: Rules, { attack, parameters }: Strategy): MiningPolicy {
  return (
    policiesOf(rules)[attack] ?? builtInPolicy(rules, parameterValues(policyParameters, parameters))
  )
}
