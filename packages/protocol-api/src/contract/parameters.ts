import { didYouMean, nearestName } from '@quorate/primitives/nearest-name'
import { prototypeThatRefuses } from '@quorate/primitives/unknown-names'

/** One tunable number of a protocol, declared once for the constructor, the command line and the lab. */
export interface ParameterDeclaration {
  /** A one-line description. */
  readonly what: string
  readonly unit: string
  readonly initial: number
  readonly minimum: number
  readonly maximum: number
  /**
   * The values that `quorate check` tries besides the default. With an empty list, it keeps the default. If this is
   * left out for a count, the check guesses small values, and a violation that needs one of them is `inconclusive`.
   */
  readonly valuesToTry?: readonly number[]
}

/** The parameters of a protocol, by name. */
export type ParameterDeclarations = { readonly [name: string]: ParameterDeclaration }

/** The values of declared parameters, never changed while a protocol runs. */
export type ParameterValues<P extends ParameterDeclarations = ParameterDeclarations> = {
  readonly [K in keyof P]: number
}

/**
 * Units that can be divided, such as milliseconds. Nodes, entries and bytes come in whole numbers.
 */
const divisibleUnits: ReadonlySet<string> = new Set([
  'ms',
  's',
  'probability',
  'block intervals',
  'parts in a million',
])

export const isDivisible = (unit: string): boolean => divisibleUnits.has(unit)

/**
 * The declared initial values, overridden by `given`.
 * @throws RangeError for an undeclared name, or a value that is out of range or not an integer
 */
export function parameterValues<P extends ParameterDeclarations>(
  declarations: P,
  given: { readonly [name: string]: number } = {},
): ParameterValues<P> {
  const values: { [name: string]: number } = {}
  for (const [name, declaration] of Object.entries(declarations)) values[name] = declaration.initial
  for (const [name, value] of Object.entries(given)) {
    const declaration = Object.hasOwn(declarations, name) ? declarations[name] : undefined
    if (!declaration) {
      const known = Object.keys(declarations)
      throw new RangeError(
        `unknown parameter '${name}': the parameters are ${known.join(', ') || 'none'}${didYouMean(name, known)}`,
      )
    }
    const required = unmetRequirement(declaration, value)
    if (required) throw new RangeError(`parameter ${name} is ${value}: it must be ${required}`)
    values[name] = value
  }
  return values as ParameterValues<P>
}

const declarationKeys = ['what', 'unit', 'initial', 'minimum', 'maximum', 'valuesToTry']

/** @throws RangeError for an unknown key, or if `valuesToTry` is not a list of values that its parameter can have */
export function checkValuesToTry(declarations: ParameterDeclarations): void {
  for (const [name, declaration] of Object.entries(declarations)) {
    const { valuesToTry = [] } = declaration
    const unknown = Object.keys(declaration).find((key) => !declarationKeys.includes(key))
    if (unknown !== undefined) {
      const meant = nearestName(unknown, declarationKeys)
      const advice = meant ? `write ${meant}` : `the keys are ${declarationKeys.join(', ')}`
      throw new RangeError(`parameter ${name} has the key ${unknown}: ${advice}`)
    }
    if (!Array.isArray(valuesToTry) || valuesToTry.some((value) => typeof value !== 'number'))
      throw new RangeError(`parameter ${name}: valuesToTry must be a list of numbers`)
    for (const value of valuesToTry) {
      const required = unmetRequirement(declaration, value)
      if (required)
        throw new RangeError(
          `parameter ${name} has ${value} in valuesToTry: it must be ${required}`,
        )
    }
  }
}

function unmetRequirement(
  { minimum, maximum, unit }: ParameterDeclaration,
  value: number,
): string | undefined {
  if (!(value >= minimum && value <= maximum)) return `${minimum} to ${maximum} ${unit}`
  if (!Number.isInteger(value) && !isDivisible(unit)) return `a whole number (${unit})`
  return undefined
}

/** All values share this prototype, so that V8 gives those of one protocol the same shape. */
const refusingPrototype = prototypeThatRefuses(
  (name, known) => `there is no parameter '${name}': the parameters are ${known}`,
)

/** The nodes of a run share one copy, and the model checker constructs millions of them. */
const refusingCopies = new WeakMap<object, object>()

/** A copy that throws when an undeclared name is read. A misspelt parameter would otherwise silently be undefined. */
export function withoutUnknownNames<V extends object>(values: V): V {
  const known = refusingCopies.get(values)
  if (known) return known as V
  const copy: V = Object.setPrototypeOf({ ...values }, refusingPrototype)
  refusingCopies.set(values, copy).set(copy, copy)
  return copy
}
