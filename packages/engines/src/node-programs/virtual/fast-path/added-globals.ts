import { giveUp } from './give-up.ts'

let baseline = new Set<string | symbol>()

/**
 * The globals that one node has added. They exist only while it runs. Listing the globals would double the cost of a
 * step, so this is done only in steps that load a module. A global that is added at another time makes us give up.
 */
export class AddedGlobals {
  readonly #added = new Map<string | symbol, PropertyDescriptor | undefined>()
  #isWatching = false

  static takeBaseline(): void {
    baseline = new Set(Reflect.ownKeys(globalThis))
  }

  /** Until the end of the step, new globals are this node's. */
  watch(): void {
    if (!this.#isWatching) this.check()
    this.#isWatching = true
  }

  check(): void {
    for (const key of this.#unknownKeys())
      giveUp(`a node added the global ${String(key)} after it had loaded`)
  }

  collect(): void {
    for (const key of this.#unknownKeys()) this.#added.set(key, undefined)
    this.#isWatching = false
  }

  enter(): void {
    for (const [key, descriptor] of this.#added) {
      if (Object.hasOwn(globalThis, key))
        giveUp(`a node added the global ${String(key)} after it had loaded`)
      if (descriptor) Object.defineProperty(globalThis, key, descriptor)
    }
  }

  leave(): void {
    if (this.#isWatching) this.collect()
    for (const key of this.#added.keys()) {
      this.#added.set(key, Object.getOwnPropertyDescriptor(globalThis, key))
      if (!Reflect.deleteProperty(globalThis, key)) giveUp(`the global ${String(key)} is permanent`)
    }
  }

  #unknownKeys(): (string | symbol)[] {
    return Reflect.ownKeys(globalThis).filter((key) => !baseline.has(key) && !this.#added.has(key))
  }
}
