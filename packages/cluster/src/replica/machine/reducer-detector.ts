import { withoutPauses } from '@quorate/state-machines/pieces'
import { decodeValue } from '../values/decode.ts'
import { summarizing } from '../values/hash.ts'
import { copyOf } from '../values/read-only.ts'
import { CommandContext, runAsCommand } from './current-command.ts'
import type { CommandEntry } from './formats.ts'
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
    call: CommandEntry,
    { state, timeMs }: { readonly state: object; readonly timeMs: number },
  ): ((result: unknown) => string | undefined) | undefined {
    const { name } = call
    const command = version.commands.get(name)
    const checksLeft = this.#checksLeft.get(command) ?? maxChecksPerCommand
    if (checksLeft === 0) return undefined
    const before = hashIfSmall(state)
    this.#checksLeft.set(command, before === undefined ? 0 : checksLeft - 1)
    if (before === undefined) return undefined
    this.#isInitialState &&= before === hashOf(decodeValue(version.initialState))
    // A query may return an object with the state's fields too. So a command that does not copy the state is suspected
    // only as long as no command has changed the state.
    const isReducer = (result: unknown) => {
      const difference = differenceOf(result, state, call.arguments)
      if (difference === 'changed field' && this.#isInitialState) return true
      return difference !== undefined && copiesState(version, call, state, timeMs)
    }
    return (result) => {
      const isUnchanged = hashIfSmall(state) === before
      if (isUnchanged && !isReducer(result)) return undefined
      this.#checksLeft.set(command, 0)
      if (!isUnchanged) return undefined
      const warning = `the command '${name}' has returned a changed copy of the state, and has left the state itself as it was. A command's result goes to its caller, and does not replace the state. If '${name}' is meant to change the state, change it in place, as in state.count += 1`
      this.warnings.push(warning)
      return warning
    }
  }
}

/** How a result differs from the state, if it may be a changed copy of the state. */
function differenceOf(
  result: unknown,
  state: object,
  operands: readonly unknown[],
): 'changed field' | 'new entry' | undefined {
  const container = containerOf(state)
  if (container === undefined || containerOf(result) !== container) return undefined
  const copy = result as object
  if (container !== 'an object') return sizeOf(copy) > sizeOf(state) ? 'new entry' : undefined
  const fields = Object.entries(state)
  if (!fields.every(([key]) => Object.hasOwn(copy, key))) return undefined
  const hasChangedField = fields.some(([key, value]) => {
    const other = Reflect.get(copy, key)
    // A number in the place of a list is a summary of the state.
    const isComparable = value === null || containerOf(other) === containerOf(value)
    return isComparable && hashOf(other) !== hashOf(value)
  })
  if (hasChangedField) return 'changed field'
  // A query may add a field to its copy. A dictionary begins empty, or takes its new key from an argument.
  const isAdded = (key: string) => fields.length === 0 || operands.includes(key)
  const hasNewKey = Object.keys(copy).some((key) => !(key in state) && isAdded(key))
  return hasNewKey ? 'new entry' : undefined
}

/** Repeats a call on a copy of the state, to see whether it goes through all entries, as `{ ...state }` does. */
function copiesState(
  { commands }: Version,
  call: CommandEntry,
  state: object,
  timeMs: number,
): boolean {
  let isListed = false
  const watched = new Proxy(copyOf(state), {
    ownKeys(target) {
      isListed = true
      return Reflect.ownKeys(target)
    },
    get(target, key) {
      isListed ||= key === Symbol.iterator
      const value = Reflect.get(target, key)
      // The methods of a Map and of a Set refuse a proxy.
      return typeof value === 'function' && key !== 'constructor' ? value.bind(target) : value
    },
  })
  // The real call's result may hold its arguments, which this call must not change.
  const run = () => commands.get(call.name)?.(watched, ...copyOf(call.arguments))
  try {
    runAsCommand(new CommandContext(call, timeMs), run)
  } catch (error) {
    // `structuredClone` refuses a proxy too.
    return (error as Error | undefined)?.name === 'DataCloneError'
  }
  return isListed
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
