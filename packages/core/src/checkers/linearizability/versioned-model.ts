import type { History, Operation } from '../history.ts'
import { impossible, type SequentialModel, type Specification } from './model.ts'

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
 * @param initialValue what a get may return at version 0, where it may also find no key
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

class VersionedKey implements Specification {
  readonly initial = 0
  readonly bytes: number
  private readonly operations: History<VersionedCommand, VersionedResult>
  private readonly states: State[]
  /** The state that each put leads to if it succeeds. It does not depend on the state before. */
  private written: readonly number[]
  private readonly likenesses = new Map<string, number>()

  constructor(
    operations: History<VersionedCommand, VersionedResult>,
    initialValue: string | undefined,
  ) {
    this.operations = operations
    this.states = [{ value: initialValue, version: 0 }]
    const numbers = new Map<string, number>()
    this.written = operations.map(({ command }) => {
      if (command.kind === 'get') return impossible
      const { value, version } = command
      const text = `${version} ${value}`
      const number = numbers.get(text) ?? this.states.push({ value, version: version + 1 }) - 1
      numbers.set(text, number)
      return number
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
    if (command.kind === 'get') return explainsGet(current, result) ? state : impossible
    if (command.version === current.version) {
      const succeeds = result === undefined || result.kind === 'written'
      return succeeds ? (this.written[operation] as number) : impossible
    }
    if (result === undefined || result.kind === 'wrongVersion') return state
    return result.kind === 'noKey' && current.version === 0 ? state : impossible
  }

  isPure(operation: number): boolean {
    const { command, result } = this.operations[operation] as VersionedOperation
    return command.kind === 'get' || (result !== undefined && result.kind !== 'written')
  }

  likeness(operation: number): number {
    const { command, result } = this.operations[operation] as VersionedOperation
    const text = JSON.stringify([command.kind, this.written[operation], result])
    const number = this.likenesses.get(text) ?? this.likenesses.size
    this.likenesses.set(text, number)
    return number
  }

  decide(): undefined {
    return undefined
  }

  /**
   * Values of one version that no get returns are indistinguishable, so they share a state. Otherwise the
   * search would try every combination of the pending puts that may have written them.
   */
  follow(_: unknown, purpose: 'an order' | 'the states'): void {
    if (purpose !== 'an order') return
    const found = new Set(
      this.operations.map(({ result }) =>
        result?.kind === 'found' ? `${result.version ?? 'any'} ${result.value}` : '',
      ),
    )
    const unread = new Map<number, number>()
    this.written = this.written.map((state) => {
      if (state === impossible) return state
      const { value, version } = this.states[state] as State
      if (found.has(`${version} ${value}`) || found.has(`any ${value}`)) return state
      if (!unread.has(version)) unread.set(version, state)
      return unread.get(version) as number
    })
  }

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

function explainsGet({ value, version }: State, result: VersionedResult | undefined): boolean {
  if (result === undefined) return true
  if (result.kind !== 'found') return version === 0
  // The course's own model starts every key with the empty string.
  return result.value === (value ?? '""') && (result.version ?? version) === version
}
