import { withoutPauses } from '@quorate/core/machines'
import { decodeValue } from '../values/decode.ts'
import { summarizing } from '../values/hash.ts'
import { addsKeyToCopy, copiesState } from './command-source.ts'
import { containerOf } from './state-shape.ts'
import type { Version } from './versions.ts'

/** Each check hashes the state twice, so only a command's first calls are checked, and only with a small state. */
const maxChecksPerCommand = 16
const maxHashSteps = 4

/**
 * Finds commands that are written like reducers: they leave the state as it is, and return a changed copy of it. A
 * command may do that on purpose, for example to quote a price. So a finding is only a warning.
 */
export class ReducerDetector {
  /** A warning for each such command. */
  readonly warnings: string[] = []
  /** By the command's function, since each version has its own. */
  readonly #checksLeft = new Map<unknown, number>()
  #isInitialState = true

  /**
   * To be called before a command runs.
   * @returns if this call is checked, a function that takes its plain result, and returns the warning if there is one
   */
  watch(
    version: Version,
    name: string,
    state: object,
  ): ((result: unknown) => string | undefined) | undefined {
    const command = version.commands.get(name)
    const checksLeft = this.#checksLeft.get(command) ?? maxChecksPerCommand
    if (checksLeft === 0) return undefined
    // A query may return an object with the state's fields too. So a command that does not visibly copy the state is
    // suspected only as long as no command has changed the state.
    const source = version.sources.get(name) as string
    const isCopying = copiesState(source)
    const before = isCopying || this.#isInitialState ? hashIfSmall(state) : undefined
    this.#isInitialState &&=
      before !== undefined && before === hashOf(decodeValue(version.initialState.bytes))
    const isChecked = before !== undefined && (isCopying || this.#isInitialState)
    this.#checksLeft.set(command, isChecked ? checksLeft - 1 : 0)
    if (!isChecked) return undefined
    return (result) => {
      const isUnchanged = hashIfSmall(state) === before
      if (isUnchanged && !isChangedCopy(result, state, source)) return undefined
      this.#checksLeft.set(command, 0)
      if (!isUnchanged) return undefined
      const warning = `the command '${name}' has returned a changed copy of the state, and has left the state itself as it was. A command's result goes to its caller, and does not replace the state. If '${name}' is meant to change the state, change it in place, as in state.count += 1`
      this.warnings.push(warning)
      return warning
    }
  }
}

function isChangedCopy(result: unknown, state: object, source: string): boolean {
  const container = containerOf(state)
  if (container === undefined || containerOf(result) !== container) return false
  const copy = result as object
  if (container !== 'an object') return copiesState(source) && sizeOf(copy) > sizeOf(state)
  const fields = Object.entries(state)
  if (!fields.every(([key]) => Object.hasOwn(copy, key))) return false
  if (addsKeyToCopy(source) && Object.keys(copy).length > fields.length) return true
  return fields.some(([key, value]) => {
    const other = Reflect.get(copy, key)
    // A number in the place of a list is a summary of the state.
    const isComparable = value === null || containerOf(other) === containerOf(value)
    return isComparable && hashOf(other) !== hashOf(value)
  })
}

function sizeOf(collection: object): number {
  return Array.isArray(collection) ? collection.length : (collection as Set<unknown>).size
}

function hashOf(value: unknown): number {
  return withoutPauses(summarizing({ value })).hash
}

/** Also undefined for a value that is not plain data, whose getters must not run. */
function hashIfSmall(value: object): number | undefined {
  const steps = summarizing({ value })
  for (let count = 0; count < maxHashSteps; count += 1) {
    const step = steps.next()
    if (step.done) return step.value.notPlain === undefined ? step.value.hash : undefined
  }
  return undefined
}
