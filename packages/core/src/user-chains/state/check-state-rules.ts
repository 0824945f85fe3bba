import type { StateRules } from '../declaration.ts'
import { checkKey, isPlainObject, jsonOf } from './stored-value.ts'

/** Two calls in a row often give the same result, so trying the rule twice may not notice these. */
const impureCall = /\b(Math\.random|Date\.now|performance\.now|new Date)\(\)/
const commentOrString = /\/\/.*|\/\*[\s\S]*?\*\/|'[^'\n]*'|"[^"\n]*"/g

/** @throws RangeError with a one-line message */
export function checkStateRules(chain: StateRules): void {
  const { state = {}, transactions } = chain
  const needsApply = (['state', 'applyReward', 'transactions'] as const).find((key) => chain[key])
  if (needsApply && !chain.apply)
    throw new RangeError(
      `${needsApply} needs the rule apply(state, transaction), which applies a transaction or refuses it`,
    )
  for (const rule of ['apply', 'applyReward'] as const) {
    if (chain[rule]?.constructor.name === 'AsyncFunction')
      throw new RangeError(`the rule ${rule} must not be async: a node cannot wait for a rule`)
    const [call] = impureCall.exec(String(chain[rule]).replaceAll(commentOrString, '')) ?? []
    if (call)
      throw new RangeError(
        `the rule ${rule} calls ${call}, so each node would get another state: use only the rule's arguments`,
      )
  }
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
