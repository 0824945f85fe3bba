import type { Micros } from '@quorate/protocol-api'

/** Each power of two is divided into this many buckets, so that a bucket's relative width is at most 1/256. */
const bucketsPerOctave = 256
const octaveBits = 8
const twoTo22 = 4_194_304
const twoTo31 = 2_147_483_648

/** The number of values that are at least `fromMicros` and less than `toMicros`. */
export interface LatencyRange {
  readonly fromMicros: Micros
  readonly toMicros: Micros
  readonly count: number
}

/**
 * A histogram of durations in at most 96 kB, with buckets that widen with the value, as in HdrHistogram. It
 * is exact up to 511 µs and accurate to 0.4% above, for any integer up to 2^53 − 1.
 */
export class LatencyHistogram {
  count = 0
  maxMicros: Micros = 0
  minMicros: Micros = 0
  #sum = 0
  /** The array grows to the highest octave in use, because a check makes thousands of short runs with few values or none. */
  #counts = new Float64Array(0)

  /** @throws RangeError for a duration that is negative or not an integer */
  record(micros: Micros): void {
    if (!(micros >= 0 && Number.isSafeInteger(micros))) {
      throw new RangeError(`duration ${micros}: must be an integer of microseconds from 0`)
    }
    const bucket = bucketOf(micros)
    if (bucket >= this.#counts.length)
      this.#grow(bucket - (bucket % bucketsPerOctave) + bucketsPerOctave)
    this.#counts[bucket] = (this.#counts[bucket] as number) + 1
    if (micros > this.maxMicros) this.maxMicros = micros
    if (micros < this.minMicros || this.count === 0) this.minMicros = micros
    this.count++
    this.#sum += micros
  }

  /** The arithmetic mean; 0 if the histogram is empty. */
  get meanMicros(): number {
    return this.count === 0 ? 0 : this.#sum / this.count
  }

  /**
   * The smallest recorded value that `percent` percent of the values do not exceed, rounded up within its
   * bucket but never above the maximum; 0 if the histogram is empty.
   * @param percent from 0 to 100
   */
  percentile(percent: number): Micros {
    if (!(percent >= 0 && percent <= 100)) {
      throw new RangeError(`percentile ${percent}: must be from 0 to 100`)
    }
    const rank = Math.max(1, Math.ceil((percent / 100) * this.count))
    let seen = 0
    for (let bucket = 0; bucket < this.#counts.length; bucket++) {
      seen += this.#counts[bucket] as number
      if (seen >= rank) return Math.min(firstOf(bucket + 1) - 1, this.maxMicros)
    }
    return this.maxMicros
  }

  /** Merges another histogram into this one. */
  add(other: LatencyHistogram): void {
    if (other.count === 0) return
    if (other.#counts.length > this.#counts.length) this.#grow(other.#counts.length)
    for (let bucket = 0; bucket < other.#counts.length; bucket++) {
      const sum = (this.#counts[bucket] as number) + (other.#counts[bucket] as number)
      this.#counts[bucket] = sum
    }
    if (this.count === 0 || other.minMicros < this.minMicros) {
      this.minMicros = other.minMicros
    }
    this.maxMicros = Math.max(this.maxMicros, other.maxMicros)
    this.count += other.count
    this.#sum += other.#sum
  }

  /**
   * The counts in ranges that grow in steps of 1, 2 and 5, from the first non-empty range to the last. A
   * value within 0.4% of a boundary may be counted on the wrong side.
   */
  ranges(): LatencyRange[] {
    const ranges: LatencyRange[] = []
    let bucket = 0
    for (let fromMicros = 0, toMicros = 1, step = 1; fromMicros <= this.maxMicros; step++) {
      let count = 0
      while (bucket < this.#counts.length && firstOf(bucket) < toMicros) {
        count += this.#counts[bucket++] as number
      }
      if (count > 0 || ranges.length > 0) ranges.push({ fromMicros, toMicros, count })
      fromMicros = toMicros
      toMicros *= step % 3 === 2 ? 2.5 : 2
    }
    return ranges
  }

  #grow(buckets: number): void {
    const counts = new Float64Array(buckets)
    counts.set(this.#counts)
    this.#counts = counts
  }
}

/** Values from 2^(8+s) to 2^(9+s) share buckets of 2^s; s is 0 for all below. */
function bucketOf(micros: number): number {
  const inWord = micros < twoTo31
  const high = inWord ? micros : Math.floor(micros / twoTo22)
  const shift = Math.max(0, 31 - Math.clz32(high) - octaveBits)
  const mantissa = high >> shift
  return (inWord ? shift : shift + 22) * bucketsPerOctave + mantissa
}

function firstOf(bucket: number): number {
  if (bucket < 2 * bucketsPerOctave) return bucket
  const shift = Math.floor(bucket / bucketsPerOctave) - 1
  const mantissa = (bucket % bucketsPerOctave) + bucketsPerOctave
  return shift < 22 ? mantissa * (1 << shift) : mantissa * (1 << (shift - 22)) * twoTo22
}
