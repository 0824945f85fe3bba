import { consensusRules, type RuleName } from './consensus-rules.ts'

/** A violation of a consensus rule. Checks return this or `undefined`; they do not throw. */
export interface RuleViolation {
  readonly kind: 'violation'
  readonly rule: RuleName
  /** A one-line description of what is wrong, and where. */
  readonly message: string
  /** Bitcoin Core's reject reason. */
  readonly core: string
  /** Nothing that happens later can make this block valid: its id may be remembered as invalid. */
  readonly permanent: boolean
  /** The body does not match the header, so the same hash may still arrive with a valid body. */
  readonly mutated: boolean
  /** For the rule `coin-exists`: the id of the transaction that spends the missing coin, if it is known. */
  readonly spender?: string
}

/** Creates a violation of the named rule. */
export function violation(
  rule: RuleName,
  message: string,
  core: string = consensusRules[rule].core,
): RuleViolation {
  const { remembered } = consensusRules[rule]
  return {
    kind: 'violation',
    rule,
    message,
    core,
    permanent: remembered === 'for ever',
    mutated: remembered === 'never',
  }
}
