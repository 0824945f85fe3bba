/** The keys from `start` on, and before `end`; without an end, all that follow. */
export interface KeyRange {
  readonly start: string
  readonly end: string | undefined
}

/**
 * Converts etcd's `key` and `range_end`: an empty end means a single key, and a zero byte means no upper
 * bound.
 */
export function rangeOf({
  key,
  rangeEnd,
}: {
  readonly key: string
  readonly rangeEnd: string
}): KeyRange {
  if (rangeEnd === '') return { start: key, end: `${key}\0` }
  return { start: key, end: rangeEnd === '\0' ? undefined : rangeEnd }
}

export function isWithin(key: string, { start, end }: KeyRange): boolean {
  return key >= start && (end === undefined || key < end)
}

export function overlap(one: KeyRange, other: KeyRange): boolean {
  return isWithin(one.start, other) || isWithin(other.start, one)
}

/** The `rangeEnd` with which a request means all keys that begin with `prefix`. */
export function prefixEnd(prefix: string): string {
  for (let index = prefix.length - 1; index >= 0; index -= 1) {
    const byte = prefix.charCodeAt(index)
    if (byte < 0xff) return prefix.slice(0, index) + String.fromCharCode(byte + 1)
  }
  return '\0'
}
