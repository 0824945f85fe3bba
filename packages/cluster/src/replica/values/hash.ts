import { crc32 } from 'node:zlib'
import { kindIndexes, type Parts, type Visitor, Walk } from './walk.ts'

/** What one walk through a replica's state finds. */
export interface StateSummary {
  /** Equal states share it, on every version of Node.js. Whatever is not plain data counts as one placeholder. */
  readonly hash: number
  /** The hash that release 0.5 computes; undefined if the state is not plain data. */
  readonly legacyHash: number | undefined
  /** Differs between equal states whose objects have their properties in another order. */
  readonly keyOrder: number
  /** About the size of the state in a snapshot. */
  readonly sizeBytes: number
  /** Names the first value that is not plain data, with its path. */
  readonly notPlain: string | undefined
}

export function* summarizing(state: object): Generator<void, StateSummary> {
  const rest = { keyOrder: 0, sizeBytes: 0 }
  try {
    const hash = yield* hashing(state, 'state')
    return { ...rest, hash, legacyHash: hash, notPlain: undefined }
  } catch (error) {
    return { ...rest, hash: 0, legacyHash: undefined, notPlain: (error as Error).message }
  }
}

/**
 * A 32-bit hash that equal values share, on every version of Node.js. Replicas compare it, so it must never change.
 * It ignores what a harmless edit or an old snapshot can alter: the order of properties, whether two equal objects
 * are one, whether they are frozen, and whether bytes are a Buffer.
 * @throws BadRequestError if the value is not plain data
 */
export function* hashing(value: unknown, name: string): Generator<void, number> {
  const hasher = new Hasher()
  for (const walk = new Walk(value, name, hasher); walk.step(); ) yield
  return hasher.result >>> 0
}

/** One round of MurmurHash3. */
export function mix(hash: number, word: number): number {
  const spread = Math.imul(word, 0xcc9e2d51)
  const mixed = hash ^ Math.imul((spread << 15) | (spread >>> 17), 0x1b873593)
  return (Math.imul((mixed << 13) | (mixed >>> 19), 5) + 0xe6546b64) | 0
}

function hashOfText(text: string, seed: number): number {
  const { length } = text
  let hash = mix(seed, length)
  for (let i = 0; i < length; i += 1) hash = mix(hash, text.charCodeAt(i))
  return hash
}

const float = new Float64Array(1)
const words = new Int32Array(float.buffer)

const maxLeafItems = 16
const maxLeafTextLength = 256

/**
 * Such an object is in no cycle, and is hashed again wherever it repeats. Most objects of a large state are like
 * that, and remembering them would cost more than hashing them.
 */
function isSmallLeaf({ items, bytes }: Parts): boolean {
  if (bytes || items.length > maxLeafItems) return false
  for (const item of items) {
    if (typeof item === 'object' && item !== null) return false
    if (typeof item === 'string' && item.length > maxLeafTextLength) return false
  }
  return true
}

class Hasher implements Visitor {
  result = 0
  readonly #open: Parts[] = []
  readonly #hashes: number[] = []
  /** The hash of a finished object, or the depth of an open one in an array. */
  readonly #known = new Map<object, number | [depth: number]>()

  primitive(value: unknown): void {
    if (typeof value === 'string') return this.#add(hashOfText(value, 1))
    // NaN has many bit patterns.
    if (typeof value !== 'number' || Number.isNaN(value))
      return this.#add(hashOfText(String(value), 2))
    float[0] = value
    this.#add(mix(mix(3, words[0] as number), words[1] as number))
  }

  repeats(object: object): boolean {
    const known = this.#known.get(object)
    if (known === undefined) return false
    this.#add(typeof known === 'number' ? known : mix(4, this.#open.length - known[0]))
    return true
  }

  open(parts: Parts): void {
    const { object, kind, bytes, items } = parts
    if (!isSmallLeaf(parts)) this.#known.set(object, [this.#open.length])
    this.#open.push(parts)
    const size = kind === 'sparse' ? (object as unknown[]).length : (bytes ?? items).length
    const hash = mix(16 + kindIndexes[kind === 'Buffer' ? 'Uint8Array' : kind], size)
    this.#hashes.push(bytes?.length ? mix(hash, crc32(bytes)) : hash)
  }

  close(parts: Parts): void {
    this.#open.pop()
    const hash = this.#hashes.pop() as number
    if (!isSmallLeaf(parts)) this.#known.set(parts.object, hash)
    this.#add(hash)
  }

  #add(hash: number): void {
    const top = this.#open.length - 1
    if (top < 0) {
      this.result = hash
      return
    }
    const { keys, next } = this.#open[top] as Parts
    const before = this.#hashes[top] as number
    // A sum does not depend on the order of the properties.
    this.#hashes[top] = keys
      ? (before + hashOfText(keys[next - 1] as string, mix(5, hash))) | 0
      : mix(before, hash)
  }
}
