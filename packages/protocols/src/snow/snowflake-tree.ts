import { type Infer, list, natural, struct, text } from '@quorate/protocol-api'
import type { PollParameters } from './snow.parameters.ts'

// Chooses among the children of one block. Among three or more, none might ever get a quorum. So Snowman decides
// their ids bit by bit, with an instance of Snowflake for each prefix: every choice is then between two.
//
// avalanchego keeps these instances in a Patricia tree. This is the same rule without the tree. A quorum is a
// majority, so the prefixes that win a poll all lie on one path, and only that path has any confidence.

export const SnowflakeTree = struct({
  /** The ids that agree with the decided prefix. Of those that share any prefix, the first has the preferred next bit. */
  choices: list(text),
  /** An id on the path that won the last successful poll. */
  path: text,
  /** The prefixes of `path` up to `bits` have won `polls` polls in a row. Bits rise, and polls fall. */
  confidence: list(struct({ bits: natural, polls: natural })),
  decidedBits: natural,
})
export type SnowflakeTree = Infer<typeof SnowflakeTree>

/** @param id hexadecimal digits, as many as every other choice has */
export function addChoice(tree: SnowflakeTree, id: string): void {
  if (tree.decidedBits === 0 || commonBits(id, tree.path) >= tree.decidedBits) tree.choices.push(id)
}

export function preferenceOf({ choices }: SnowflakeTree): string | undefined {
  return choices[0]
}

export function isFinalised({ path, decidedBits }: SnowflakeTree): boolean {
  return decidedBits > 0 && decidedBits === 4 * path.length
}

/** How many polls in a row the whole of the preferred id has won. */
export function confidenceOf({ path, confidence }: SnowflakeTree): number {
  const last = confidence.at(-1)
  return last?.bits === 4 * path.length ? last.polls : 0
}

/**
 * @param votes by id; those for rejected ids are ignored
 * @returns the id that had a quorum all by itself, if one did
 */
export function recordVotes(
  tree: SnowflakeTree,
  votes: ReadonlyMap<string, number>,
  { alphaPreference, alphaConfidence, beta }: PollParameters,
): string | undefined {
  const voted = tree.choices.filter((id) => votes.has(id))
  const bitsWith = (quorum: number, id: string) => prefixWithQuorum(id, voted, votes, quorum)
  const winner = voted.reduce<string | undefined>(
    (best, id) =>
      best && bitsWith(alphaPreference, best) >= bitsWith(alphaPreference, id) ? best : id,
    undefined,
  )
  const preferredBits = winner === undefined ? 0 : bitsWith(alphaPreference, winner)
  if (winner === undefined || preferredBits === 0) {
    tree.confidence = []
    return undefined
  }
  // A stable sort moves the winning prefixes to the front, and leaves all other preferences as they are.
  const rank = (id: string) => Math.min(commonBits(id, winner), preferredBits)
  tree.choices.sort((left, right) => rank(right) - rank(left))
  countConfidence(tree, winner, bitsWith(alphaConfidence, winner))
  const decided = tree.confidence.findLast(({ polls }) => polls >= beta)
  tree.decidedBits = Math.max(tree.decidedBits, decided?.bits ?? 0)
  tree.choices = tree.choices.filter((id) => commonBits(id, winner) >= tree.decidedBits)
  return preferredBits === 4 * winner.length ? winner : undefined
}

/** The prefixes of the winner up to `bits` gain one poll, and all others lose their confidence. */
function countConfidence(tree: SnowflakeTree, winner: string, bits: number): void {
  const kept = Math.min(commonBits(tree.path, winner), bits)
  const runs = tree.confidence.map((run) => ({
    bits: Math.min(run.bits, kept),
    polls: run.polls + 1,
  }))
  runs.push({ bits, polls: 1 })
  tree.confidence = runs.filter((run, i) => run.bits > (runs[i - 1]?.bits ?? 0))
  tree.path = winner
}

/** The length of the longest prefix of this id that has so many votes. */
function prefixWithQuorum(
  id: string,
  voted: readonly string[],
  votes: ReadonlyMap<string, number>,
  quorum: number,
): number {
  const nearest = voted.map((other) => ({
    bits: commonBits(id, other),
    votes: votes.get(other) ?? 0,
  }))
  let sum = 0
  for (const { bits, votes } of nearest.sort((left, right) => right.bits - left.bits)) {
    sum += votes
    if (sum >= quorum) return bits
  }
  return 0
}

function commonBits(left: string, right: string): number {
  const length = Math.min(left.length, right.length)
  let digit = left === right ? length : 0
  while (digit < length && left[digit] === right[digit]) digit++
  if (digit === length) return 4 * length
  const differing =
    Number.parseInt(left.charAt(digit), 16) ^ Number.parseInt(right.charAt(digit), 16)
  return 4 * digit + Math.clz32(differing) - 28
}
