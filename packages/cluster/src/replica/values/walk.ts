import { inspect } from 'node:util'
import { BadRequestError } from '../../client/client-errors.ts'
import { type Listing, type Parts, partsOf, replacedPrototype } from './parts.ts'
import { bytesPerStep, itemsPerStep, type Steps } from './steps.ts'

// A walk through plain data that needs no recursion and can pause.

/** A method that has more than one step of work returns that work. The walk completes it before it goes on. */
export interface Visitor {
  primitive(value: unknown): Steps | undefined
  /** Returns true, and takes note, if the object has been opened before. */
  repeats(object: object): boolean
  open(parts: Parts): Steps | undefined
  close(parts: Parts): void
  /** Whether `minLargeObjects` have been opened. From then on, `smallObject` is called. */
  readonly isLarge?: boolean
  /**
   * Called for a plain object with few properties, unless `repeats` has returned true. Most objects of a large state are
   * like that, so they are worth a faster way.
   * @param isRecord whether it has only short primitives, and no NaN
   * @returns true if the object has been visited completely, and false if it is to be opened
   */
  smallObject?(parts: Parts, isRecord: boolean): boolean
  /**
   * Gives the parts to visit in place of a value that is not plain data. Without this method, the walk throws.
   * @param rest the value's parts, if it has any despite its flaw
   */
  notPlain?(value: object, what: string, refusal: () => Error, rest?: Parts): Listing
}

export const minLargeObjects = 10_000
export const maxSmallItems = 16
export const maxShortTextLength = 256

const bytesPerItem = bytesPerStep / itemsPerStep

/** Visits a value and everything in it, depth first. The value must not change until the walk has ended. */
export class Walk {
  readonly #name: string
  readonly #visitor: Visitor
  readonly #resolve: ((object: object) => object) | undefined
  readonly #stack: Parts[] = []
  /** What is left to do for one large value. */
  #unfinished: Steps | undefined
  /** The work of this step so far, in bytes. An item counts as `bytesPerItem`. */
  #workBytes = 0

  /**
   * @param name the root's name in an error
   * @param resolve gives the object that a proxy stands for
   * @throws BadRequestError as `step` does
   */
  constructor(root: unknown, name: string, visitor: Visitor, resolve?: (object: object) => object) {
    this.#name = name
    this.#visitor = visitor
    this.#resolve = resolve
    this.#visit(root)
  }

  /**
   * Visits the next few values, and returns whether any are left.
   * @throws BadRequestError with the path of a value that would not survive a snapshot
   */
  step(): boolean {
    const stack = this.#stack
    if (this.#unfinished) {
      if (this.#unfinished.next().done) this.#unfinished = undefined
      return true
    }
    this.#workBytes = 0
    while (this.#workBytes < bytesPerStep && stack.length > 0 && !this.#unfinished) {
      const top = stack[stack.length - 1] as Parts
      this.#workBytes += bytesPerItem
      if (top.next >= top.items.length) this.#visitor.close(stack.pop() as Parts)
      else {
        if (top.keys) this.#workBytes += (top.keys[top.next] as string).length
        this.#visit(top.items[top.next++])
      }
    }
    return stack.length > 0 || this.#unfinished !== undefined
  }

  #visit(value: unknown): void {
    if (isPrimitive(value)) {
      if (typeof value === 'string') this.#workBytes += value.length
      this.#unfinished = this.#visitor.primitive(value)
      return
    }
    const object = this.#resolve ? this.#resolve(value as object) : (value as object)
    if (this.#visitor.repeats(object)) return
    const listing = partsOf(object)
    if (this.#visitor.isLarge && isSmallObject(listing) && this.#visitSmall(listing)) return
    this.#unfinished = this.#open(object, listing)
  }

  #visitSmall(parts: Parts): boolean {
    const { keys = [], items } = parts
    let isRecord = true
    for (let i = 0; isRecord && i < items.length; i += 1) {
      const item = items[i]
      const length = (keys[i] as string).length + (typeof item === 'string' ? item.length : 0)
      isRecord = length <= maxShortTextLength && isPrimitive(item) && !Number.isNaN(item)
      this.#workBytes += length
    }
    this.#workBytes += items.length * bytesPerItem
    return this.#visitor.smallObject?.(parts, isRecord) === true
  }

  #open(object: object, listing: Listing): Steps | undefined {
    if (typeof listing === 'string') return this.#open(object, this.#substitute(object, listing))
    if (!('kind' in listing)) return this.#opening(object, listing)
    if (listing.flaw !== undefined)
      return this.#open(
        object,
        this.#substitute(object, listing.flaw, { ...listing, flaw: undefined }),
      )
    this.#workBytes += listing.bytes?.length ?? listing.items.length * bytesPerItem
    this.#stack.push(listing)
    return this.#visitor.open(listing)
  }

  *#opening(object: object, listing: Steps<Parts | string>): Steps {
    const unfinished = this.#open(object, yield* listing)
    yield
    if (unfinished) yield* unfinished
  }

  #substitute(object: object, what: string, rest?: Parts): Listing {
    const error = () => refusal(this.#name, this.#stack, what)
    if (!this.#visitor.notPlain) throw error()
    return this.#visitor.notPlain(object, what, error, rest)
  }
}

function isSmallObject(listing: Listing): listing is Parts {
  const { kind, items } = listing as Parts
  return kind === 'Object' && items.length <= maxSmallItems
}

/** A symbol is not plain data, and so takes the way of an object. */
function isPrimitive(value: unknown): boolean {
  if (typeof value === 'object') return value === null
  return typeof value !== 'function' && typeof value !== 'symbol'
}

const maxPathSteps = 12

/** The path of the value that a walk is visiting, from its open objects. */
export function pathOf(name: string, stack: readonly Parts[]): string {
  const steps = (from: number, to?: number) => stack.slice(from, to).map(stepOf).join('')
  const path = stack.length > maxPathSteps ? `${steps(0, 6)} … ${steps(-6)}` : steps(0)
  return (name + path).replace(/^\./, '')
}

function refusal(name: string, stack: readonly Parts[], what: string): BadRequestError {
  const advice =
    what === replacedPrototype
      ? ". An assignment to the key '__proto__' replaces the prototype, so use a Map for keys that users choose"
      : ''
  return new BadRequestError(
    `${pathOf(name, stack)} is not plain data: ${what} cannot be replicated${advice}`,
  )
}

function stepOf({ kind, keys, items, next }: Parts): string {
  const index = next - 1
  const key = keys?.[index]
  if (key !== undefined)
    return /^[a-z_$][\w$]*$/i.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`
  if (kind !== 'Map') return `[${index}]`
  if (index < items.length / 2) return `.keys()[${index}]`
  const mapKey = items[index - items.length / 2]
  return `.get(${inspect(mapKey, { depth: -1, maxStringLength: 40 })})`
}
