import type { History, Operation } from '../history.ts'
import {
  impossible,
  type SearchPurpose,
  type SequentialModel,
  type Specification,
} from './model.ts'

export type VersionedCommand =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string; readonly version: number }

export type VersionedResult =
  /** `version` is undefined if the get did not report it. */
  | { readonly kind: 'found'; readonly value: string; readonly version: number | undefined }
  | { readonly kind: 'written' | 'noKey' | 'wrongVersion' }

type VersionedOperation = Operation<VersionedCommand, VersionedResult>

/**
 * The key-value store of MIT's course 6.5840. Every key starts at version 0. A put succeeds only if
 * it names the key's current version, and then increments it.
 *
 * @param initialValue the value of a key at version 0. A get may also report such a key as missing
 */
export function versionedModel(
  initialValue: string | undefined,
): SequentialModel<VersionedCommand, VersionedResult> {
  return {
    partition(history) {
      const parts = new Map<string, VersionedOperation[]>()
      for (const operation of history) {
        const part = parts.get(operation.command.key)
        if (part === undefined) parts.set(operation.command.key, [operation])
        else part.push(operation)
      }
      return [...parts].map(([key, operations]) => ({
        name: `key ${JSON.stringify(key)}`,
        operations,
      }))
    },
    specify: (operations) => new VersionedKey(operations, initialValue),
  }
}

interface State {
  readonly value: string | undefined
  readonly version: number
}

const bytesPerState = 100

/** The sequential specification of one key. A state is identified by its index in `states`. */
class VersionedKey implements Specification {
  readonly initial = 0
  readonly bytes: number
  private readonly operations: History<VersionedCommand, VersionedResult>
  private readonly states: State[]
  /** For each put, the id of the state after it succeeds. That state does not depend on the previous one. */
  private stateAfterPut: readonly number[]
  private readonly equivalenceClasses = new Map<string, number>()

  constructor(
    operations: History<VersionedCommand, VersionedResult>,
    initialValue: string | undefined,
  ) {
    this.operations = operations
    this.states = [{ value: initialValue, version: 0 }]
    const stateIds = new Map<string, number>()
    this.stateAfterPut = operations.map(({ command }) => {
      if (command.kind === 'get') return impossible
      const { value, version } = command
      const text = `${version} ${value}`
      const id = stateIds.get(text) ?? this.states.push({ value, version: version + 1 }) - 1
      stateIds.set(text, id)
      return id
    })
    this.bytes = bytesPerState * this.states.length
  }

  describe(state: number): string {
    const { value, version } = this.states[state] as State
    return `${value ?? 'nothing'} at version ${version}`
  }

  step(state: number, operation: number): number {
    const { command, result } = this.operations[operation] as VersionedOperation
    const current = this.states[state] as State
    if (command.kind === 'get') return isLegalGet(current, result) ? state : impossible
    if (command.version === current.version) {
      const succeeds = result === undefined || result.kind === 'written'
      return succeeds ? (this.stateAfterPut[operation] as number) : impossible
    }
    if (result === undefined || result.kind === 'wrongVersion') return state
    return result.kind === 'noKey' && current.version === 0 ? state : impossible
  }

  isPure(operation: number): boolean {
    const { command, result } = this.operations[operation] as VersionedOperation
    return command.kind === 'get' || (result !== undefined && result.kind !== 'written')
  }

  equivalenceClass(operation: number): number {
    const { command, result } = this.operations[operation] as VersionedOperation
    const text = JSON.stringify([command.kind, this.stateAfterPut[operation], result])
    const id = this.equivalenceClasses.get(text) ?? this.equivalenceClasses.size
    this.equivalenceClasses.set(text, id)
    return id
  }

  decide(): undefined {
    return undefined
  }

  /**
   * If no get returns a value, it cannot be told from other such values of its version, so they share a state.
   * Otherwise the search would try every combination of the pending puts that may have written them.
   */
  beginSearch(_: unknown, purpose: SearchPurpose): void {
    if (purpose !== 'linearization') return
    const observed = new Set(
      this.operations.map(({ result }) =>
        result?.kind === 'found' ? `${result.version ?? 'any'} ${result.value}` : '',
      ),
    )
    const unobservedByVersion = new Map<number, number>()
    this.stateAfterPut = this.stateAfterPut.map((state) => {
      if (state === impossible) return state
      const { value, version } = this.states[state] as State
      if (observed.has(`${version} ${value}`) || observed.has(`any ${value}`)) return state
      if (!unobservedByVersion.has(version)) unobservedByVersion.set(version, state)
      return unobservedByVersion.get(version) as number
    })
  }

  // The remaining methods serve optional pruning, which this model does not need.

  take(): void {}

  putBack(): void {}

  isDeadEnd(): boolean {
    return false
  }

  overwrites(): boolean {
    return false
  }

  isUnseen(): boolean {
    return false
  }
}

/** Whether a get may have this result in this state. A pending get has no result, and is always legal. */
function isLegalGet({ value, version }: State, result: VersionedResult | undefined): boolean {
  if (result === undefined) return true
  if (result.kind !== 'found') return version === 0
  // The course's own model starts every key with the empty string.
  return result.value === (value ?? '""') && (result.version ?? version) === version
}
