import type { Random } from '../base/random.ts'
import type { ParameterDeclaration } from '../model/parameters.ts'
import type { Protocol } from '../model/protocol.ts'
import { firstAccepted } from './values-to-try.ts'

type Values = { readonly [name: string]: number }
type Count = readonly [name: string, ParameterDeclaration]

// Without `valuesToTry`, only the name and the unit of a parameter can say that safety depends on it.
const assumption =
  /quorum|majorit|confirm|final|safe|secur|fault|toler|session|lease|time|tick|seed|vote|node|epoch|depth|attack/i
/** A small queue turns clients away, and nothing promises that each gets its turn. */
const admission = /pending|waiting|queue|backlog|mempool|uncommitted/i
const threshold = /snap|checkpoint|compact|truncat|prun/i
const limit = /batch|window|chunk|piece|part\b|trailing|retain|keep|flight|pipelin|\bper\b/i
const unitOfLogs =
  /^(entr(y|ies)|(slot|request|command|operation|op|write|record|message|sequence number)s?|batch(es)?)$/i
const continuousUnit = /^(ms|s|probability|%|per cent|block intervals|parts in a million)$/

/** Smaller pieces would only multiply the messages. */
const smallBytes = [24, 64, 200]

/**
 * Values near their minimum for the counts that keep code from running in a short run: snapshot thresholds, batch
 * sizes and windows. Switches, safety assumptions, the given parameters and those with `valuesToTry` are left out.
 * @returns no values if the protocol has no such count, or its `checkParameters` accepts none of those that were drawn
 */
export function smallCounts(
  protocol: Protocol,
  nodes: number,
  given: Values,
  random: Random,
): Values {
  const { parameters } = protocol.node.schema
  const all = Object.entries<ParameterDeclaration>(parameters).filter((one) =>
    isCount(one, protocol.shape),
  )
  const free = all.filter(([name]) => isGuessed(protocol, name) && !Object.hasOwn(given, name))
  if (free.length === 0) return {}
  return firstAccepted(protocol, nodes, given, () => drawnCounts(all, free, given, random))
}

/** Whether `smallCounts` may lower this parameter. */
export function isGuessed({ node, shape }: Protocol, name: string): boolean {
  const declaration = node.schema.parameters[name]
  return (
    declaration !== undefined && !declaration.valuesToTry && isCount([name, declaration], shape)
  )
}

function drawnCounts(all: readonly Count[], free: readonly Count[], given: Values, random: Random) {
  const values: { [name: string]: number } = {}
  const thresholds = all.filter(isThreshold)
  for (const count of [...free.filter(isThreshold), ...free.filter((one) => !isThreshold(one))]) {
    const [name, { unit, initial, minimum }] = count
    if (!isThreshold(count) && random.bernoulli(0.3)) continue
    let value = Math.max(minimum, random.pick(isBytes(count) ? smallBytes : [0, 1, 1, 2, 2, 3, 5]))
    // A window that is smaller than the interval between checkpoints never moves.
    for (const [other, declared] of isThreshold(count) ? [] : thresholds) {
      const ratio = declared.unit === unit ? Math.min(2, Math.floor(initial / declared.initial)) : 0
      value = Math.max(value, ratio * (values[other] ?? given[other] ?? declared.initial))
    }
    // 0 often turns a feature off.
    if (value === 0 && !/trailing|retain|keep/i.test(name)) value = 1
    if (value < initial) values[name] = value
  }
  return values
}

function isCount([name, declaration]: Count, shape: Protocol['shape']): boolean {
  const { unit, initial, minimum, maximum } = declaration
  const isSwitch = maximum - minimum <= 2
  const text = `${wordsOf(name)} ${unit}`
  if (isSwitch || initial <= minimum || continuousUnit.test(unit)) return false
  if (assumption.test(text) || admission.test(text)) return false
  // In a chain, a count of blocks or bytes may be a consensus rule.
  if (shape === 'chain') return /^max .*\bper\b|batch/i.test(text) && !/byte/i.test(text)
  return threshold.test(text) || limit.test(text) || (shape === 'log' && unitOfLogs.test(unit))
}

const isBytes = ([, { unit }]: Count) => /^bytes?$/i.test(unit)

const isThreshold = (count: Count) =>
  threshold.test(count[0]) && !limit.test(wordsOf(count[0])) && !isBytes(count)

const wordsOf = (name: string) => name.replace(/([a-z])([A-Z])/g, '$1 $2').replaceAll('_', ' ')
