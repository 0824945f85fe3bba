import { crc32 } from 'node:zlib'
import { CyclicGraph } from './cyclic-graph.ts'
import { hashOfText, mix, mixFully, mixText } from './murmur.ts'
import { ObjectNumbering } from './object-numbering.ts'
import {
  kindIndexes,
  type Listing,
  named,
  type Parts,
  propertiesOf,
  replacedPrototype,
} from './parts.ts'
import { SizeEstimate } from './size.ts'
import { bytesPerStep, forEachInSteps, itemsPerStep, piecesOfText, type Steps } from './steps.ts'
import { comparableHref } from './url.ts'
import {
  maxShortTextLength,
  maxSmallItems,
  minLargeObjects,
  pathOf,
  type Visitor,
  Walk,
} from './walk.ts'

/** What one walk through a replica's state finds. */
export interface StateSummary {
  /** Equal states share it, on every version of Node.js. Whatever is not plain data counts as one placeholder. */
  readonly hash: number
  /** Differs between equal states whose objects have their properties in another order. */
  readonly keyOrder: number
  /** About the size of the state in a snapshot. */
  readonly sizeBytes: number
  /** Names the first value that is not plain data, with its path. */
  readonly notPlain: string | undefined
  /** By field of the state: the path of its first NaN. It is left out if the state has none. */
  readonly notANumber?: ReadonlyMap<string, string>
}

/**
 * Replicas compare the hashes and save them, so they must never change. `hash` ignores what a harmless edit, a
 * snapshot or another version of Node.js can alter: the order of properties, whether two equal objects are one,
 * whether they are frozen, whether bytes are a Buffer, the bits of a NaN, and how a URL is escaped.
 */
export function* summarizing(state: object): Steps<StateSummary> {
  const hasher = new Hasher()
  for (const walk = new Walk(state, 'state', hasher); walk.step(); ) yield
  return yield* hasher.finishing()
}

/** Each sort of value starts its hash from another number. An object starts from `firstKind` plus its kind. */
// biome-ignore format: one line
const seeds = { text: 1, other: 2, number: 3, cycle: 4, key: 5, edge: 6, notPlain: 7, firstKind: 16 }

/** The hashes of an open object, as far as its items have been visited. */
interface Frame {
  readonly parts: Parts
  /** A leaf that is not remembered has none. */
  readonly id: number | undefined
  readonly startBytes: number
  hash: number
  keyOrder: number
  reachesCycle: boolean
}

const maxFieldsWithNotANumber = 100

/**
 * Such an object is in no cycle, and can be hashed again wherever it repeats. Most objects of a large state are like
 * that, and remembering them would cost more than hashing them.
 */
function isSmallLeaf({ items, bytes }: Parts): boolean {
  if ((bytes?.length ?? 0) > maxShortTextLength || items.length > maxSmallItems) return false
  for (const item of items) {
    if (typeof item === 'object' && item !== null) return false
    if (typeof item === 'string' && item.length > maxShortTextLength) return false
  }
  return true
}

class Hasher implements Visitor {
  #notPlain: string | undefined
  readonly #notANumber = new Map<string, string>()
  #isSubstituteNext = false
  readonly #open: Frame[] = []
  #root = { hash: 0, keyOrder: 0 }
  readonly #size = new SizeEstimate()
  readonly #graph = new CyclicGraph()
  readonly #ids = new ObjectNumbering()
  // These are by id. An object for each would be more work for the garbage collector.
  /** False while an object is open, and for good if it reaches a cycle. */
  readonly #hasFinalHash: boolean[] = []
  readonly #hashes: number[] = []
  readonly #keyOrders: number[] = []

  primitive(value: unknown): Steps | undefined {
    if (typeof value === 'string' && value.length > bytesPerStep) return this.#longText(value)
    if (Number.isNaN(value)) this.#noteNotANumber()
    const hash = hashOfPrimitive(value)
    this.#size.primitive(value)
    this.#add(hash, 0)
    return undefined
  }

  #noteNotANumber(): void {
    const { keys, next } = (this.#open[0] as Frame).parts
    const field = keys?.[next - 1] ?? ''
    if (this.#notANumber.has(field) || this.#notANumber.size >= maxFieldsWithNotANumber) return
    const stack = this.#open.map(({ parts }) => parts)
    this.#notANumber.set(field, pathOf('state', stack))
  }

  *#longText(text: string): Steps {
    let hash = mix(seeds.text, text.length)
    for (const piece of piecesOfText(text)) {
      hash = mixText(hash, piece)
      this.#size.primitive(piece)
      yield
    }
    this.#add(hash, 0)
  }

  repeats(object: object): boolean {
    return this.#repeat(this.#ids.numberOf(object))
  }

  #repeat(id: number): boolean {
    if (id < 0) return false
    this.#size.repeat(id)
    this.#addObject(id)
    return true
  }

  /** Until then, the leaves are remembered too, which makes the size of a small state exact. */
  get isLarge(): boolean {
    return this.#ids.size >= minLargeObjects
  }

  smallObject(parts: Parts, isRecord: boolean): boolean {
    if (!isRecord) return !isSmallLeaf(parts) && this.#repeat(this.#ids.numberOfSmall(parts))
    // This is what `open`, `primitive` and `close` do, without a frame.
    const { keys = [], items } = parts
    let hash = mix(seeds.firstKind + kindIndexes.Object, items.length)
    let keyOrder = 0
    for (let i = 0; i < items.length; i += 1) {
      const itemHash = hashOfPrimitive(items[i])
      const label = hashOfText(keys[i] as string, seeds.key)
      hash = (hash + mixFully(label, itemHash)) | 0
      keyOrder = mix(mix(keyOrder, label), 0)
    }
    this.#size.record(parts, mixFully(hash, 0))
    this.#add(hash, mix(keyOrder, hash))
    return true
  }

  notPlain(value: object, what: string, refusal: () => Error, rest?: Parts): Listing {
    this.#notPlain ??= refusal().message
    // A placeholder would not match the hashes that Quorate 0.8 has stored for the same state.
    if (rest) return rest
    this.#isSubstituteNext = true
    // One key '__proto__' must not hide all other entries of a table from the comparison.
    if (what !== replacedPrototype) return named(value, 'Object', [], [])
    return propertiesOf(value, Array.isArray(value) ? 'sparse' : 'Object')
  }

  open(parts: Parts): Steps | undefined {
    const { object, kind, keys, bytes, items } = parts
    const size = kind === 'sparse' ? (object as unknown[]).length : (bytes ?? items).length
    const seed = this.#isSubstituteNext
      ? seeds.notPlain
      : seeds.firstKind + kindIndexes[kind === 'Buffer' ? 'Uint8Array' : kind]
    const isRemembered = !this.isLarge || this.#isSubstituteNext || !isSmallLeaf(parts)
    this.#isSubstituteNext = false
    const hash = mix(seed, size)
    const frame = {
      parts,
      id: isRemembered ? this.#remember(object) : undefined,
      startBytes: this.#size.bytes,
      hash,
      keyOrder: 0,
      reachesCycle: false,
    }
    this.#open.push(frame)
    this.#size.object(parts)
    if (bytes?.length) {
      const steps = hashingBytes(frame, bytes)
      return steps.next().done ? undefined : steps
    }
    if (keys && keys.length > itemsPerStep)
      return forEachInSteps(keys, (key) => this.#size.key(key))
    if (keys) for (const key of keys) this.#size.key(key)
    return undefined
  }

  #remember(object: object): number {
    this.#hasFinalHash.push(false)
    this.#hashes.push(0)
    this.#keyOrders.push(0)
    return this.#ids.add(object)
  }

  close(parts: Parts): void {
    const frame = this.#open.pop() as Frame
    const { id, reachesCycle } = frame
    const text = comparableTextOf(parts)
    const hash =
      text === undefined ? frame.hash : hashOfText(text, seeds.firstKind + kindIndexes[parts.kind])
    // With the hash in it, the colors of a cyclic graph differ from the start, and little is left to refine.
    const keyOrder = mix(frame.keyOrder, hash)
    if (id === undefined) {
      this.#size.leaf(parts.object, mixFully(hash, 0), frame.startBytes)
      this.#add(hash, keyOrder)
      return
    }
    this.#hashes[id] = hash
    this.#keyOrders[id] = keyOrder
    this.#hasFinalHash[id] = !reachesCycle
    if (reachesCycle) this.#graph.vertices.push(id)
    this.#addObject(id)
  }

  *finishing(): Steps<StateSummary> {
    const isCyclic = this.#graph.vertices.length > 0
    const hash = isCyclic ? yield* this.#graph.hashing(this.#hashes) : this.#root.hash
    const keyOrder = isCyclic ? yield* this.#graph.hashing(this.#keyOrders) : this.#root.keyOrder
    return {
      hash: hash >>> 0,
      keyOrder: keyOrder >>> 0,
      sizeBytes: Math.max(0, this.#size.bytes),
      notPlain: this.#notPlain,
      ...(this.#notANumber.size > 0 && { notANumber: this.#notANumber }),
    }
  }

  #addObject(id: number): void {
    if (this.#hasFinalHash[id]) {
      this.#add(this.#hashes[id] as number, this.#keyOrders[id] as number)
      return
    }
    const label = this.#add(seeds.cycle, 0)
    const top = this.#open.at(-1)
    if (!top) return
    top.reachesCycle = true
    this.#graph.addEdge(top.id as number, mixFully(seeds.edge, label), id)
  }

  /** Adds an item to the innermost open object. @returns the hash of the item's key, or its index */
  #add(hash: number, keyOrder: number): number {
    const top = this.#open.at(-1)
    if (!top) {
      this.#root = { hash, keyOrder }
      return 0
    }
    const { keys, next } = top.parts
    if (!keys) {
      top.hash = mix(top.hash, hash)
      top.keyOrder = mix(top.keyOrder, keyOrder)
      return next - 1
    }
    const label = hashOfText(keys[next - 1] as string, seeds.key)
    // A sum does not depend on the order of the properties.
    top.hash = (top.hash + mixFully(label, hash)) | 0
    top.keyOrder = mix(mix(top.keyOrder, label), keyOrder)
    return label
  }
}

const float = new Float64Array(1)
const words = new Int32Array(float.buffer)

function hashOfPrimitive(value: unknown): number {
  if (typeof value === 'string') return hashOfText(value, seeds.text)
  // NaN has many bit patterns.
  if (typeof value !== 'number' || Number.isNaN(value))
    return hashOfText(String(value), seeds.other)
  float[0] = value
  return mix(mix(seeds.number, words[0] as number), words[1] as number)
}

function* hashingBytes(frame: Frame, bytes: Uint8Array): Steps {
  const { object, kind } = frame.parts
  const floats = kind.startsWith('Float') ? (object as Float64Array) : undefined
  let checksum = 0
  for (let start = 0; start < bytes.length; start += bytesPerStep) {
    if (start > 0) yield
    const piece = bytes.subarray(start, start + bytesPerStep)
    checksum = crc32(floats ? withOneNaN(piece, floats, start) : piece, checksum)
  }
  frame.hash = mix(frame.hash, checksum)
}

/** The bytes of `floats` from `start` on, with all bits set in each NaN. */
function withOneNaN(piece: Uint8Array, floats: Float64Array, start: number): Uint8Array {
  const width = floats.BYTES_PER_ELEMENT
  const elements = floats.subarray(start / width, (start + piece.length) / width)
  if (!elements.includes(Number.NaN)) return piece
  const copy = piece.slice()
  for (let i = 0; i < elements.length; i += 1)
    if (Number.isNaN(elements[i])) copy.fill(0xff, i * width, (i + 1) * width)
  return copy
}

/** What to hash in place of the items, for the kinds whose text depends on the version of Node.js. */
function comparableTextOf({ object, kind, items }: Parts): string | undefined {
  if (kind === 'URL') return comparableHref(items[0] as string)
  if (kind !== 'ZonedDateTime') return undefined
  // The local time and the offset come from the time zone database.
  const { epochNanoseconds, timeZoneId, calendarId } = object as Record<string, string | bigint>
  return `${epochNanoseconds} ${timeZoneId} ${calendarId}`
}
