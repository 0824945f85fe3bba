import { standardProperties } from '@quorate/properties/standard-properties'
import { purityProperty } from '@quorate/protocol-api/contract/chain-state'
import type { StateRules } from '../declaration.ts'
import { paceProperty } from '../pace/pace-limit.ts'
import { checkKey, isPlainObject, jsonOf } from './stored-value.ts'

/** @throws RangeError with a one-line message */
export function checkStateRules(chain: StateRules): void {
  const { state = {}, transactions } = chain
  const needsApply = (['state', 'applyReward', 'transactions', 'invariants'] as const).find(
    (key) => chain[key],
  )
  if (needsApply && !chain.apply)
    throw new RangeError(
      `${needsApply} needs the rule apply(state, transaction), which applies a transaction or refuses it`,
    )
  for (const rule of ['apply', 'applyReward'] as const)
    if (chain[rule]?.constructor.name === 'AsyncFunction')
      throw new RangeError(`the rule ${rule} must not be async: a node cannot wait for a rule`)
  checkInvariantNames(chain)
  if (!isPlainObject(state))
    throw new RangeError(
      'state must be a plain object with the first keys and values, such as { alice: 100 }',
    )
  for (const [key, value] of Object.entries(state)) {
    checkKey(key)
    jsonOf(key, value)
  }
  if (transactions === undefined || typeof transactions === 'function') return
  const isList = Array.isArray(transactions) && transactions.every((one) => typeof one === 'string')
  if (!isList || transactions.length === 0)
    throw new RangeError(
      "transactions must be a list of examples, such as ['alice pays bob 5'], or a function that draws one",
    )
}

/** Reports list properties by name, so each name must mean one thing. */
function checkInvariantNames({ invariants = [] }: StateRules): void {
  const ofEveryChain = standardProperties.flatMap((row) => (row.shape === 'chain' ? row.name : []))
  const taken = new Set([...ofEveryChain, paceProperty, purityProperty, 'assertion', ''])
  for (const { property } of invariants) {
    if (taken.has(property))
      throw new RangeError(`the invariant '${property}' needs another name, such as supply`)
    taken.add(property)
  }
}
