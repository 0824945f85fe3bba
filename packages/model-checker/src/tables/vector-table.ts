import { finish } from '@quorate/protocol-api/contract/schema/hash'

/** 4 MB. A vector lies within one chunk. */
const chunkBits = 20
const chunkWords = 1 << chunkBits
const firstWords = 1 << 13
const initialVectors = 1024

/**
 * Interns vectors of 32-bit integers, of any lengths. Ids count up in order of insertion.
 *
 * The vectors are stored back to back in large chunks. A hash table of ids finds them, and a hit
 * is confirmed word by word. A vector is written at `end` and then entered, so that one which is already
 * there costs no copy:
 *
 *     const words = table.reserve(length)
 *     words[table.end] = ...
 *     const id = table.enter(length)
 */
export class VectorTable {
  count = 0
  /** Whether the vector entered last was new. */
  added = false
  /** The offset at which the next vector is written. */
  end = 0
  /** The first chunk grows, so that small tables are small. When the last chunk is full, another one begins. */
  readonly #chunks: Int32Array[] = [new Int32Array(firstWords)]
  #last = this.#chunks[0] as Int32Array
  #spare = new Int32Array(0)
  /** The number of words before the last chunk. */
  #lastBegin = 0
  /** For each full chunk: where its last vector ends. */
  readonly #chunkEnds: number[] = []
  /** By id: the vector's offset in words, across all chunks. */
  #starts = new Uint32Array(initialVectors)
  /** A hash table, at most three quarters full. Each slot has a vector's hash and its id plus one; 0 is free. */
  #slots = new Int32Array(initialVectors * 2 * 2)

  /**
   * Makes room for a vector at `end`, and may move `end` for it. One word is always left free, so that every vector begins within its chunk.
   * @throws RangeError for a vector that does not fit into a chunk
   */
  reserve(length: number): Int32Array {
    if (this.end + length >= this.#last.length) this.#makeRoom(length)
    return this.#last
  }

  /** The array that holds a vector, from `start` up to but excluding `stop`. */
  wordsOf(id: number): Int32Array {
    return this.#chunks[(this.#starts[id] as number) >>> chunkBits] as Int32Array
  }

  start(id: number): number {
    return (this.#starts[id] as number) & (chunkWords - 1)
  }

  stop(id: number): number {
    const chunk = (this.#starts[id] as number) >>> chunkBits
    if (id + 1 === this.count) return this.#endOf(chunk)
    const next = this.#starts[id + 1] as number
    return next >>> chunkBits === chunk ? next & (chunkWords - 1) : this.#endOf(chunk)
  }

  /** A word of the vector with this id. */
  word(id: number, index: number): number {
    return this.wordsOf(id)[this.start(id) + index] as number
  }

  enter(length: number): number {
    const hash = this.#hashAtEnd(length)
    const slots = this.#slots
    const mask = slots.length - 1
    let slot = (hash << 1) & mask
    for (;;) {
      const id = (slots[slot + 1] as number) - 1
      if (id < 0) break
      if (slots[slot] === hash && this.#equalsEnd(id, length)) {
        this.added = false
        return id
      }
      slot = (slot + 2) & mask
    }
    this.added = true
    return this.#append(hash, slot, length)
  }

  /** The table's size in bytes. */
  get bytes(): number {
    const chunks = (this.#lastBegin + this.#last.length) * 4
    return chunks + this.#starts.byteLength + this.#slots.byteLength
  }

  /** The number of entries at which the hash table grows. */
  get #maxVectors(): number {
    return (this.#slots.length / 8) * 3
  }

  #endOf(chunk: number): number {
    return this.#chunkEnds[chunk] ?? this.end
  }

  #makeRoom(length: number): void {
    if (length >= chunkWords) throw new RangeError(`a vector of ${length} words is too long`)
    if (this.#lastBegin === 0 && this.end + length < chunkWords) {
      const larger = new Int32Array(Math.min(chunkWords, 2 * (this.end + length + 1)))
      larger.set(this.#last)
      this.#last = larger
    } else {
      this.#chunkEnds.push(this.end)
      this.#lastBegin += chunkWords
      this.#last = this.#newChunk()
      this.end = 0
    }
    this.#chunks[this.#lastBegin >>> chunkBits] = this.#last
  }

  /**
   * Chunks are sliced from larger buffers, because V8 runs a full GC after every few new buffers. Untouched
   * pages take no memory.
   */
  #newChunk(): Int32Array {
    if (this.#spare.length === 0)
      this.#spare = new Int32Array(Math.min(4 * this.#lastBegin, 32 * chunkWords))
    const chunk = this.#spare.subarray(0, chunkWords)
    this.#spare = this.#spare.subarray(chunkWords)
    return chunk
  }

  #hashAtEnd(length: number): number {
    const words = this.#last
    const { end } = this
    let hash = length
    // A weak hash is enough, since a hit is confirmed word by word. It takes two words at a time.
    if (length & 1) hash = Math.imul(hash + (words[end] as number), 0x9e3779b1)
    for (let i = end + (length & 1); i < end + length; i += 2) {
      const pair = Math.imul(words[i] as number, 0x85ebca6b) ^ (words[i + 1] as number)
      hash = Math.imul(((hash << 13) | (hash >>> 19)) ^ pair, 0x9e3779b1)
    }
    return finish(hash)
  }

  #equalsEnd(id: number, length: number): boolean {
    const start = this.start(id)
    if (this.stop(id) - start !== length) return false
    const known = this.wordsOf(id)
    const words = this.#last
    const { end } = this
    for (let i = 0; i < length; i += 1) if (known[start + i] !== words[end + i]) return false
    return true
  }

  #append(hash: number, slot: number, length: number): number {
    const id = this.count
    if (id === this.#starts.length) {
      const starts = new Uint32Array(id * 2)
      starts.set(this.#starts)
      this.#starts = starts
    }
    this.#starts[id] = this.#lastBegin + this.end
    this.#slots[slot] = hash
    this.#slots[slot + 1] = id + 1
    this.count += 1
    this.end += length
    if (this.count > this.#maxVectors) this.#growSlots()
    return id
  }

  #growSlots(): void {
    const before = this.#slots
    // Filled up front, because a new page that is read before it is written costs two page faults.
    const slots = new Int32Array(before.length * 2).fill(0)
    const mask = slots.length - 1
    for (let old = 0; old < before.length; old += 2) {
      if (before[old + 1] === 0) continue
      let slot = ((before[old] as number) << 1) & mask
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask
      slots[slot] = before[old] as number
      slots[slot + 1] = before[old + 1] as number
    }
    this.#slots = slots
  }
}
