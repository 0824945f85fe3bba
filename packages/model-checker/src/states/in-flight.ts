import type { Links } from '../node/links.ts'

/** Nothing to remove. */
const absent = -1
/** Above every envelope. */
const beyondAll = 2 ** 30 - 1

/**
 * Merges the successor's envelopes into `into` at `target`: those in flight now, minus one copy of `removed`,
 * plus those sent. Both lists are in ascending order, and so is the result.
 * @param words holds the envelopes in flight, from `start` up to but excluding `stop`
 * @param sent holds `sentCount` new envelopes, starting at `firstSent`
 * @returns the number of envelopes written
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

/**
 * Like `mergeEnvelopes`, for lists that are sorted by link. A new envelope goes to the end of its link.
 * @param isCopy whether `sent` is a duplicate of the oldest envelope of its link, and so goes to the front
 */
export function mergeByLink(
  links: Links,
  into: Int32Array,
  target: number,
  inFlight: Int32Array,
  sent: Int32Array,
  removed: number,
  isCopy: boolean,
): number {
  let write = target
  let nextSent = 0
  let toRemove = removed
  for (let at = 0; at < inFlight.length; at += 1) {
    const envelope = inFlight[at] as number
    const firstLater = links.of(envelope) + (isCopy ? 1 : 0)
    while (nextSent < sent.length && links.of(sent[nextSent] as number) < firstLater)
      into[write++] = sent[nextSent++] as number
    if (envelope === toRemove) toRemove = absent
    else into[write++] = envelope
  }
  while (nextSent < sent.length) into[write++] = sent[nextSent++] as number
  return write - target
}

/**
 * Like `mergeEnvelopes`, for a network that is a set: nothing is removed, and each envelope stands only once.
 * @returns the number of envelopes written
 */
export function uniteEnvelopes(
  into: Int32Array,
  target: number,
  words: Int32Array,
  start: number,
  stop: number,
  sent: Int32Array,
  firstSent: number,
  sentCount: number,
): number {
  let write = target
  let at = start
  let previous = absent
  for (let nextSent = firstSent; nextSent < firstSent + sentCount; nextSent += 1) {
    const envelope = sent[nextSent] as number
    while (at < stop && (words[at] as number) < envelope) into[write++] = words[at++] as number
    if (envelope !== previous && (at === stop || words[at] !== envelope)) into[write++] = envelope
    previous = envelope
  }
  while (at < stop) into[write++] = words[at++] as number
  return write - target
}
