import { giveUp } from './give-up.ts'
import { isSameProperty } from './object-snapshot.ts'

type Key = string | symbol

let baseline = new Map<Key, PropertyDescriptor | undefined>()

/**
 * The globals that one node has added or replaced. They exist only while it runs. Listing the globals would double the
 * cost of a step, so this is done only in steps that load a module. A change at another time makes us give up.
 */
export class OwnGlobals {
  readonly #own = new Map<Key, PropertyDescriptor | undefined>()
  #isWatching = false

  static takeBaseline(): void {
    baseline = new Map(Reflect.ownKeys(globalThis).map((key) => [key, descriptorOf(key)]))
  }

  /** Until the end of the step, changed globals are this node's. */
  watch(): void {
    if (!this.#isWatching) this.check()
    this.#isWatching = true
  }

  check(): void {
    for (const key of this.#changedKeys()) changedLate(key)
  }

  collect(): void {
    for (const key of this.#changedKeys()) this.#own.set(key, descriptorOf(key))
    this.#isWatching = false
  }

  enter(): void {
    for (const [key, descriptor] of this.#own) {
      if (isChanged(key)) changedLate(key)
      setGlobal(key, descriptor)
    }
  }

  leave(): void {
    if (this.#isWatching) this.collect()
    for (const key of this.#own.keys()) {
      this.#own.set(key, descriptorOf(key))
      setGlobal(key, baseline.get(key))
    }
  }

  #changedKeys(): Key[] {
    return Reflect.ownKeys(globalThis).filter((key) => !this.#own.has(key) && isChanged(key))
  }
}

function descriptorOf(key: Key): PropertyDescriptor | undefined {
  return Object.getOwnPropertyDescriptor(globalThis, key)
}

function isChanged(key: Key): boolean {
  return !isSameProperty(baseline.get(key), descriptorOf(key))
}

function setGlobal(key: Key, descriptor: PropertyDescriptor | undefined): void {
  const isDone = descriptor
    ? Reflect.defineProperty(globalThis, key, descriptor)
    : Reflect.deleteProperty(globalThis, key)
  if (!isDone) giveUp(`a node made the global ${String(key)} permanent`)
}

function changedLate(key: Key): never {
  return giveUp(`a node set the global ${String(key)} after it had loaded`)
}
