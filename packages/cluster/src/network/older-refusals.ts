import type { RefusalKind } from './peer-refusal.ts'

/**
 * The phrases by which versions up to 0.7.0 tell refusals apart. Those versions look for them in our refusals too, so
 * our messages must keep the phrases for as long as such a node can be a peer.
 */
const phrases: readonly (readonly [RefusalKind, RegExp])[] = [
  ['no such member', /no such member/],
  ['unlisted address', /no member has the peer address/],
  ['no majority', /has no leader|make a majority/],
  ['other cluster', /another list of members|another cluster|dialled|is not a peer|cluster '/],
]

/** The kind of a refusal from a peer that is too old to send one. */
export function kindOfOlderRefusal(reason: string): RefusalKind {
  // oxlint-disable-next-line error-text/no-matching -- an older peer sends only the text
  return phrases.find(([, phrase]) => phrase.test(reason))?.[0] ?? 'other'
}
