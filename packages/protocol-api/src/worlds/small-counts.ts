import { Random } from '@quorate/primitives/random'
import { isDivisible, type ParameterDeclaration } from '../contract/parameters.ts'
import type { Protocol } from '../contract/protocol.ts'
import { firstAccepted, someValuesOf } from './values-to-try.ts'

type Values = { readonly [name: string]: number }

const durationWord =
  /^([nµμum]?s|(nano|micro|milli|[nµμum])?sec(ond)?s?|(nano|micro|milli)s|min(ute)?s?|h|hrs?|hours?|days?|weeks?|years?|ticks?|intervals?|time|duration|Δ)$/i
const probabilityWord = /^(.*[%‰]|probabilit(y|ies)|chances?|percent(age)?|permille|ppm)$/i
const share = /^(per[ -]?(cent|mille)|parts (in|per))\b/i
/** The words after which a unit only qualifies its main noun. */
const qualifier = /\s(?:per|in|at|of|between|before|after|for|within|until|to)\s|[/,(]/i

const smallNumbers = [0, 1, 2, 3, 5]
/** Smaller pieces would only multiply the messages. */
const smallBytes = [24, 64, 200]

/**
 * The values that a check tries for a count without `valuesToTry`, or none for any other parameter. They are below the
 * default, because a large threshold or batch size keeps code from running in a short run. If the default is the
 * minimum, they are just above it.
 */
export function guessedValues(declaration: ParameterDeclaration): number[] {
  if (declaration.valuesToTry || !isCount(declaration)) return []
  const { unit, initial } = declaration
  const minimum = Math.ceil(declaration.minimum)
  if (initial === minimum) return [minimum + 1, minimum + 2]
  const below = (values: readonly number[]) =>
    [...new Set(values.map((value) => Math.max(minimum, value)))].filter((one) => one < initial)
  const candidates = [/^bytes?$/i.test(unit) ? smallBytes : [], smallNumbers, [minimum]]
  return candidates.map(below).find((values) => values.length > 0) ?? []
}

/** The parameters that are not given, and for which a check guesses values. */
export function guessedParameters({ node }: Protocol, given: Values): [string, number[]][] {
  return Object.entries<ParameterDeclaration>(node.schema.parameters)
    .map(([name, declaration]): [string, number[]] => [name, guessedValues(declaration)])
    .filter(([name, values]) => values.length > 0 && !Object.hasOwn(given, name))
}

/**
 * Draws guessed values for the counts that are not given. It takes the same random numbers with `withoutGuesses`, so a
 * search that is repeated without guesses draws the same runs.
 * @returns no values if the protocol has no such count, or its `checkParameters` accepts none of those that were drawn
 */
export function smallCounts(
  { protocol, withoutGuesses }: { protocol: Protocol; withoutGuesses?: boolean | undefined },
  nodes: number,
  given: Values,
  random: Random,
): Values {
  const free = guessedParameters(protocol, given)
  if (free.length === 0) return {}
  const own = new Random(random.nextUint32())
  return withoutGuesses ? {} : firstAccepted(protocol, nodes, given, () => someValuesOf(free, own))
}

/** A count is an integer parameter with more than three values, whose unit is no duration or probability. */
export function isCount({ unit, initial, minimum, maximum }: ParameterDeclaration): boolean {
  const isInteger = Number.isInteger(initial) && !isDivisible(unit)
  const hasManyValues = Math.floor(maximum) - Math.ceil(minimum) >= 3
  return isInteger && hasManyValues && !isDurationOrProbability(unit)
}

/**
 * The main noun decides: `network ticks` and `ms per attempt` are durations, and `requests at a time` is not. A
 * JavaScript program may have left out the unit.
 */
function isDurationOrProbability(unit = ''): boolean {
  const [phrase = ''] = unit.split(qualifier)
  const noun = phrase.trim().split(/\s+/).at(-1) ?? ''
  return share.test(unit) || durationWord.test(noun) || probabilityWord.test(noun)
}
