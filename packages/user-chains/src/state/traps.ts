// Shows whether a rule depends on the clock or on random numbers. While a rule is tried, `Date`, `performance.now` and
// `Math.random` give seeded values. A rule that only logs the time then still gives the same result, and is not blamed.

import { Random } from '@quorate/primitives/random'

/** Each variant of the traps gives other values. This many also show a rule that depends on the day of the week. */
export const trapVariants = 64

/** The latest call that the traps have caught, such as `Date.now()`. The caller may clear it. */
export interface CaughtCall {
  call: string | undefined
}

type Globals = { readonly [name: string]: object | undefined }
type Replaced = readonly [owner: object, name: string, original: PropertyDescriptor | undefined]

// oxlint-disable-next-line no-restricted-globals -- a user's rule can reach them, so the traps must too
const globals = globalThis as unknown as Globals
/** The year 2096, which is past any deadline that a rule may compare the time with. */
const latestMs = 4e12
const maxTickMs = 100_000
/** A rule runs many times here, and its log would bury the report. */
const silentConsole = new Proxy({}, { get: () => () => {} })
const replaced: Replaced[] = []

/** Calls `work` with the traps in place. */
export function withTraps<T>(variant: number, work: (caught: CaughtCall) => T): T {
  const caught: CaughtCall = { call: undefined }
  let values: TrapValues | undefined
  const trap = (call: string, kind: keyof TrapValues) => () => {
    caught.call = call
    values ??= new TrapValues(variant)
    return values[kind]()
  }
  const date = globals.Date as DateConstructor
  const [ofNew, ofCall] = [trap('new Date()', 'nowMs'), trap('Date()', 'nowMs')]
  const trappedDate = new Proxy(date, {
    construct: (target, given, subclass) =>
      Reflect.construct(target, given.length > 0 ? given : [ofNew()], subclass),
    apply: (target) => new target(ofCall()).toString(),
  })
  try {
    replace(globals.Math, 'random', trap('Math.random()', 'fraction'))
    replace(globals.performance, 'now', trap('performance.now()', 'nowMs'))
    replace(date, 'now', trap('Date.now()', 'nowMs'))
    replace(globals, 'Date', trappedDate)
    replace(date.prototype, 'constructor', trappedDate)
    replace(globals, 'console', silentConsole)
    return work(caught)
  } finally {
    removeTraps()
  }
}

/** The watchdog also calls this, since it stops a rule without running any `finally` block. */
export function removeTraps(): void {
  for (const [owner, name, original] of replaced.splice(0).reverse())
    if (original) Reflect.defineProperty(owner, name, original)
    else Reflect.deleteProperty(owner, name)
}

function replace(owner: object | undefined, name: string, value: unknown): void {
  if (!owner) return
  const original = Reflect.getOwnPropertyDescriptor(owner, name)
  if (Reflect.defineProperty(owner, name, { value, writable: true, configurable: true }))
    replaced.push([owner, name, original])
}

/** The values favour the extremes, since a rule may do something only for a rare number, or after a deadline. */
class TrapValues {
  readonly #random: Random
  #nowMs: number

  constructor(variant: number) {
    this.#random = new Random(variant + 1)
    this.#nowMs = [latestMs, 0][variant] ?? Math.floor(this.#random.uniform(0, latestMs))
  }

  nowMs(): number {
    this.#nowMs += 1 + this.#random.below(maxTickMs)
    return this.#nowMs
  }

  fraction(): number {
    const anywhere = this.#random.uniform(0, 1)
    return this.#random.pick([0, 1 - Number.EPSILON, anywhere, anywhere])
  }
}

/** Why a rule is impure, as the end of a sentence. */
export function impurityCause(call: string | undefined): string {
  return call
    ? `it calls ${call}: use only the rule's arguments, such as the block's height`
    : 'it reads something outside the state, such as a variable that changes: keep that value in the state'
}
