import { toHex } from '@quorate/primitives/hex'
import type { Random } from '@quorate/primitives/random'
import { withoutStackTraces } from '@quorate/primitives/testing/without-stack-traces'
import { DecodeError, decode, encode, equalBytes, type Type } from '@quorate/protocol-api'

/** Thrown if a decoder throws anything other than a DecodeError, or accepts a non-canonical encoding. */
class HostileBytesError extends Error {
  override readonly name = 'HostileBytesError'
}

/** Interesting byte values: range boundaries, small counts and varint continuation bytes. */
const interestingBytes = [0x00, 0x01, 0x02, 0x03, 0x7e, 0x7f, 0x80, 0x81, 0xfd, 0xfe, 0xff]

/**
 * The maximum number and length of the accepted mutations that are kept for each kind, besides the real
 * encodings.
 */
const maxKeptPerKind = 100
const maxKeptBytes = 1_000

/** Encodings that begin with the same byte, and so are of the same kind. */
interface Group {
  readonly encodings: Uint8Array[]
  readonly real: number
}

/**
 * A mutation fuzzer for decoders: real encodings, mutated as by a faulty sender, and some random bytes. Every
 * kind has an equal share. Bytes that were accepted are mutated further, so that the search goes deeper.
 */
export class HostileBytes {
  readonly #groups = new Map<number | undefined, Group>()
  readonly #kinds: readonly (number | undefined)[]
  readonly #random: Random

  /** @param corpus encodings of real values, at least one */
  constructor(corpus: readonly Uint8Array[], random: Random) {
    if (corpus.length === 0) throw new RangeError('hostile bytes need at least one real encoding')
    for (const kind of new Set(corpus.map((bytes) => bytes[0]))) {
      const encodings = corpus.filter((bytes) => bytes[0] === kind)
      this.#groups.set(kind, { encodings, real: encodings.length })
    }
    this.#kinds = [...this.#groups.keys()]
    this.#random = random
  }

  /** Adds accepted bytes to the corpus, for further mutation. */
  keep(bytes: Uint8Array): void {
    const group = this.#groups.get(bytes[0])
    if (!group || bytes.length > maxKeptBytes) return
    const { encodings, real } = group
    if (encodings.length < real + maxKeptPerKind) encodings.push(bytes)
    else encodings[real + this.#random.below(maxKeptPerKind)] = bytes
  }

  next(): Uint8Array {
    if (this.#random.bernoulli(0.05)) return this.#anything()
    let bytes = this.#pick()
    const changes = 1 + this.#random.below(3)
    for (let change = 0; change < changes; change += 1) bytes = this.#changed(bytes)
    return bytes
  }

  #pick(): Uint8Array {
    const group = this.#groups.get(this.#random.pick(this.#kinds)) as Group
    return this.#random.pick(group.encodings)
  }

  #anything(): Uint8Array {
    return Uint8Array.from({ length: this.#random.below(100) }, () => this.#byte())
  }

  #byte(): number {
    return this.#random.bernoulli(0.5)
      ? this.#random.pick(interestingBytes)
      : this.#random.below(256)
  }

  #changed(bytes: Uint8Array): Uint8Array {
    const random = this.#random
    const at = random.below(bytes.length + 1)
    switch (random.below(6)) {
      case 0: {
        const changed = bytes.slice()
        if (at < changed.length) changed[at] = this.#byte()
        return changed
      }
      case 1: {
        const changed = bytes.slice()
        if (at < changed.length) changed[at] = (changed[at] as number) ^ (1 << random.below(8))
        return changed
      }
      case 2:
        return bytes.slice(0, at)
      case 3:
        return joined(bytes.subarray(0, at), Uint8Array.of(this.#byte()), bytes.subarray(at))
      case 4: {
        const end = Math.min(bytes.length, at + 1 + random.below(8))
        return joined(bytes.subarray(0, at), bytes.subarray(end))
      }
      default: {
        // The head of one value and the tail of another.
        const other = this.#pick()
        return joined(bytes.subarray(0, at), other.subarray(random.below(other.length + 1)))
      }
    }
  }
}

function joined(...parts: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}

/**
 * Decodes hostile bytes.
 * @returns whether they were accepted
 * @throws HostileBytesError for any error but DecodeError, a second encoding, or a value that a host cannot hash or measure
 */
export function decodeHostile(type: Type<unknown>, bytes: Uint8Array): boolean {
  let value: unknown
  try {
    value = withoutStackTraces(() => decode(type, bytes))
  } catch (error) {
    if (error instanceof DecodeError) return false
    throw new HostileBytesError(`${toHex(bytes)}: ${String(error)}`)
  }
  const again = encode(type, value)
  if (!equalBytes(again, bytes)) {
    throw new HostileBytesError(`${toHex(bytes)} is encoded again as ${toHex(again)}`)
  }
  if (!Number.isInteger(type.hash(0, value)) || !type.equal(value, value)) {
    throw new HostileBytesError(`${toHex(bytes)} has no hash, or is not equal to itself`)
  }
  if (type.size(value) < type.minimumBytes) {
    throw new HostileBytesError(`${toHex(bytes)} measures ${type.size(value)} bytes`)
  }
  return true
}

/**
 * Returns the simplest encoding of a union kind that no run has produced: the kind followed by zeros. Returns
 * undefined if that is never accepted.
 */
export function simplestOf(type: Type<unknown>, index: number): Uint8Array | undefined {
  for (let length = 1; length <= 100; length += 1) {
    const bytes = new Uint8Array(length)
    bytes[0] = index
    if (decodeHostile(type, bytes)) return bytes
  }
  return undefined
}
