const initialWords = 1 << 10
/** Offsets are 32-bit integers, which is enough for 8 GB of vectors. */
const maxWords = 2 ** 31 - 1

/** Where each element of a vector is stored. No element crosses a word boundary. */
interface Packing {
  /** The number of words per vector. */
  readonly width: number
  /** Three numbers for each element: its word, its shift and its mask. */
  readonly locations: Int32Array
}

/**
 * A list of vectors of natural numbers below 2³¹, all of the same length. Each element takes only as many bits as its
 * values need. When a value does not fit, all vectors are packed again.
 */
export class PackedVectors {
  /** The number of vectors. Lower it to drop the last ones. */
  length = 0
  /** The number of times that the vectors were packed again. Each time changes their hashes. */
  packings = 0
  /** The number of elements of a vector. */
  readonly elements: number
  #words = new Int32Array(initialWords)
  #width: number
  #locations: Int32Array

  constructor(elements: number) {
    this.elements = elements
    const { width, locations } = packingOf(Array.from({ length: elements }, () => 0))
    this.#width = width
    this.#locations = locations
  }

  /** The peak size in bytes while the list grows by this many vectors, which may copy it once. */
  bytesWith(more: number): number {
    const words = (this.length + more) * (2 * this.#width + 1)
    return words > maxWords ? Number.POSITIVE_INFINITY : 4 * words
  }

  get(index: number, element: number): number {
    const locations = this.#locations
    const location = 3 * element
    const word = this.#words[index * this.#width + (locations[location] as number)] as number
    return (word >> (locations[location + 1] as number)) & (locations[location + 2] as number)
  }

  /** Writes a vector to the beginning of `into`. */
  read(index: number, into: Int32Array): void {
    unpack(this.#words, index * this.#width, this.#locations, into)
  }

  vectorAt(index: number): Int32Array {
    const vector = new Int32Array(this.elements)
    this.read(index, vector)
    return vector
  }

  push(vector: Int32Array): void {
    const at = this.#append()
    if (pack(vector, this.#locations, this.#words, at, this.#width)) return
    this.length -= 1
    this.#repack(vector)
    this.push(vector)
  }

  /** Appends a copy of a vector of the list. */
  pushCopy(index: number): void {
    this.#append()
    this.copy(index, this.length - 1)
  }

  /** Sets an element of the last vector. */
  setLast(element: number, value: number): void {
    const location = 3 * element
    if (value > (this.#locations[location + 2] as number)) this.#widen(element, value)
    const locations = this.#locations
    const words = this.#words
    const at = (this.length - 1) * this.#width + (locations[location] as number)
    const shift = locations[location + 1] as number
    const others = (words[at] as number) & ~((locations[location + 2] as number) << shift)
    words[at] = others | (value << shift)
  }

  copy(from: number, to: number): void {
    const words = this.#words
    const width = this.#width
    const source = from * width
    const target = to * width
    for (let i = 0; i < width; i += 1) words[target + i] = words[source + i] as number
  }

  areEqual(one: number, other: number): boolean {
    const words = this.#words
    const width = this.#width
    for (let i = 0; i < width; i += 1) {
      if (words[one * width + i] !== words[other * width + i]) return false
    }
    return true
  }

  hash(index: number): number {
    const words = this.#words
    const stop = (index + 1) * this.#width
    let hash = 0
    for (let at = index * this.#width; at < stop; at += 1) {
      hash = Math.imul(hash ^ (words[at] as number), 0x9e3779b1)
      hash ^= hash >>> 15
    }
    hash = Math.imul(hash, 0x85ebca6b)
    return hash ^ (hash >>> 13)
  }

  /** Adds a vector with arbitrary contents, and returns its offset. */
  #append(): number {
    const at = this.length * this.#width
    if (at + this.#width > this.#words.length) this.#grow()
    this.length += 1
    return at
  }

  #grow(): void {
    const words = wordsFor(this.length, this.#width)
    words.set(this.#words)
    this.#words = words
  }

  #widen(element: number, value: number): void {
    const vector = new Int32Array(this.elements)
    vector[element] = value
    this.#repack(vector)
  }

  /** Chooses a packing for the vectors so far and for one more. */
  #repack(next: Int32Array): void {
    const before = this.#words
    const widthBefore = this.#width
    const locationsBefore = this.#locations
    const usedBits = new Int32Array(widthBefore)
    for (let at = 0; at < this.length * widthBefore; at += widthBefore) {
      for (let i = 0; i < widthBefore; i += 1) {
        usedBits[i] = (usedBits[i] as number) | (before[at + i] as number)
      }
    }
    const vector = new Int32Array(this.elements)
    unpack(usedBits, 0, locationsBefore, vector)
    const { width, locations } = packingOf(
      Array.from(vector, (bits, i) => bits | (next[i] as number)),
    )
    const words = width === widthBefore ? before : wordsFor(this.length, width)
    for (let index = 0; index < this.length; index += 1) {
      unpack(before, index * widthBefore, locationsBefore, vector)
      pack(vector, locations, words, index * width, width)
    }
    this.#words = words
    this.#width = width
    this.#locations = locations
    this.packings += 1
  }
}

/** Room for four times as many vectors. Pages that are never written take no memory. */
function wordsFor(vectors: number, width: number): Int32Array<ArrayBuffer> {
  return new Int32Array(Math.min(Math.max(initialWords, 4 * (vectors + 1) * width), maxWords))
}

/** Leaves each element room to grow, and shares out the rest of each word, so that packing again is rare. */
function packingOf(greatest: readonly number[]): Packing {
  const bits = greatest.map((value) => {
    const needed = 32 - Math.clz32(value)
    return Math.min(needed + (needed > 4 ? 3 : 1), 31)
  })
  const bitsOf = (element: number) => bits[element] as number
  const freeBits = (word: readonly number[]) => word.reduce((free, one) => free - bitsOf(one), 32)
  const words: number[][] = [[]]
  for (const element of [...bits.keys()].sort((left, right) => bitsOf(right) - bitsOf(left))) {
    const word = words.find((one) => freeBits(one) >= bitsOf(element))
    if (word) word.push(element)
    else words.push([element])
  }
  const locations = new Int32Array(3 * bits.length)
  for (const [index, word] of words.entries()) {
    const growth = 32 / (32 - freeBits(word))
    let shift = 0
    for (const element of word) {
      const width = Math.min(Math.floor(bitsOf(element) * growth), 31)
      locations.set([index, shift, -1 >>> (32 - width)], 3 * element)
      shift += width
    }
  }
  return { width: words.length, locations }
}

function unpack(words: Int32Array, at: number, locations: Int32Array, into: Int32Array): void {
  for (let location = 0, element = 0; location < locations.length; location += 3, element += 1) {
    const word = words[at + (locations[location] as number)] as number
    into[element] =
      (word >> (locations[location + 1] as number)) & (locations[location + 2] as number)
  }
}

/** Returns whether all values fit. */
function pack(
  vector: Int32Array,
  locations: Int32Array,
  words: Int32Array,
  at: number,
  width: number,
): boolean {
  let excess = 0
  for (let i = 0; i < width; i += 1) words[at + i] = 0
  for (let location = 0, element = 0; location < locations.length; location += 3, element += 1) {
    const value = vector[element] as number
    const word = at + (locations[location] as number)
    words[word] = (words[word] as number) | (value << (locations[location + 1] as number))
    excess |= value & ~(locations[location + 2] as number)
  }
  return excess === 0
}
