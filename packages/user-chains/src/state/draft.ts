import { prototypeThatRefuses } from '@quorate/primitives/unknown-names'
import type { ChainState } from '../declaration.ts'
import { checkKey, jsonOf, parsedValue } from './stored-value.ts'

/** In a map of changes, this stands for a deleted key. No JSON is empty. */
export const deleted = ''

/** A state, and the changes that have been made to it since. Values are JSON. */
export interface ChangedState {
  readonly before: (key: string) => string | undefined
  readonly changes: Map<string, string>
}

const absent = Symbol('absent')

/** The state as one call of a rule sees it. What the rule changes has no effect until `commit`. */
export class Draft {
  readonly #target: ChangedState
  /** It has the values that the rule has read too, since the rule may change an object in place. */
  readonly #touched = new Map<string, unknown>()

  readonly state: ChainState<unknown> = Object.freeze({
    // Members that are assigned to an object with this prototype would each take a call of its proxy.
    __proto__: statePrototype,
    get: (key: string) => {
      const value = this.#valueAt(key)
      return value === absent ? undefined : value
    },
    has: (key: string) => this.#valueAt(key) !== absent,
    set: (key: string, value: unknown) => this.#set(key, value),
    delete: (key: string) => this.#set(key, absent),
  })

  constructor(target: ChangedState) {
    this.#target = target
  }

  /** @throws RangeError if the state cannot hold one of the values. Nothing has changed then. */
  commit(): void {
    const entries = [...this.#touched].map(
      ([key, value]) => [key, value === absent ? deleted : jsonOf(key, value)] as const,
    )
    for (const [key, json] of entries)
      if (json !== this.#storedAt(key)) this.#target.changes.set(key, json)
  }

  #valueAt(key: string): unknown {
    if (!this.#touched.has(key)) {
      checkKey(key)
      const json = this.#storedAt(key)
      this.#touched.set(key, json === deleted ? absent : parsedValue(json))
    }
    return this.#touched.get(key)
  }

  #set(key: string, value: unknown): void {
    checkKey(key)
    this.#touched.set(key, value)
  }

  #storedAt(key: string): string {
    return this.#target.changes.get(key) ?? this.#target.before(key) ?? deleted
  }
}

// `state.alice` would silently be undefined, and a comparison with that is always false.
const refusesReads = prototypeThatRefuses((name, known) =>
  name in Map.prototype
    ? `the state has no method ${name}, but only ${known}: keep a total or a list under a key of its own`
    : `the state has only the methods ${known}: read a key with state.get('${name}')`,
)

const statePrototype = new Proxy(refusesReads, {
  set(_target, name) {
    throw new RangeError(
      `the state has no members: write a key with state.set('${String(name)}', …)`,
    )
  },
})
