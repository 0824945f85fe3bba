/** Nothing to remove. */
const absent = -1
/** Above every envelope. */
const beyondAll = 2 ** 30 - 1

/**
 * Writes the next envelopes in flight to `into`, from `target` on: those in flight now, without one copy
 * of `removed`, and those sent. Both lists are in ascending order, and so is the result.
 * @param words has the envelopes in flight, from `start` to before `stop`
 * @param sent has `sentCount` new envelopes, from `firstSent` on
 * @returns how many envelopes were written
 */
export function mergeEnvelopes(
  into: Int32Array,
  target: number,
  words: Int32Array,
  start: number,
  stop: number,
  sent: Int32Array,
  firstSent: number,
  sentCount: number,
  removed: number,
): number {
  let write = target
  let nextSent = firstSent
  const stopSent = firstSent + sentCount
  let toRemove = removed
  let upcoming = sentCount > 0 ? (sent[firstSent] as number) : beyondAll
  for (let at = start; at < stop; at += 1) {
    const envelope = words[at] as number
    while (upcoming < envelope) {
      into[write++] = upcoming
      nextSent += 1
      upcoming = nextSent < stopSent ? (sent[nextSent] as number) : beyondAll
    }
    if (envelope === toRemove) toRemove = absent
    else into[write++] = envelope
  }
  for (; nextSent < stopSent; nextSent += 1, write += 1) into[write] = sent[nextSent] as number
  return write - target
}

/** Keeps only one copy of each envelope. There are `count` of them from `start` on, in ascending order. Returns how many are left. */
export function keepDistinct(words: Int32Array, start: number, count: number): number {
  let write = start
  for (let at = start; at < start + count; at += 1) {
    if (write > start && words[write - 1] === words[at]) continue
    words[write] = words[at] as number
    write += 1
  }
  return write - start
}
