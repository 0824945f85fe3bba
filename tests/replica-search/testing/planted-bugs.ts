// Bugs that earlier releases had. They are put back into a bundle, to show that the search's checks catch them.

/** Replacements in the product's sources. Each `right` must occur exactly once in its file. */
export type PlantedBug = readonly {
  /** Relative to `packages/cluster/src`. */
  readonly file: string
  readonly right: string
  readonly wrong: string
}[]

/** A restored directory ignores the list of members, and founds a cluster of its own. */
export const restoredDirectoryIgnoresPeers: PlantedBug = [
  {
    file: 'members/bootstrap.ts',
    right: '  checkFlags(identity, options)\n',
    wrong: '',
  },
  {
    file: 'members/sole-member.ts',
    right: 'if (!isSoleMember(own)) return []',
    wrong: 'return []',
  },
  // Otherwise the other replicas, which are still empty, stop when they meet the restored one.
  {
    file: 'members/refused-peers.ts',
    right: 'return this.#metRestored(own, peer, theirs)',
    wrong: 'return',
  },
]

/** The replay of a `keepThisState()` forgets the saved hashes, also those of later states. */
export const replayForgetsLaterHashes: PlantedBug = [
  {
    file: 'replica/machine/divergence-detector.ts',
    right: 'this.forgetBefore(commandsRun)',
    wrong: 'this.forgetBefore(Number.POSITIVE_INFINITY)',
  },
]

/** A reader gets the random numbers that a preview has guessed for the migration. */
export const previewServesGuess: PlantedBug = [
  {
    file: 'replica/machine/previews.ts',
    right: 'this.#needsGuesses ||= context.isUsed',
    wrong: '',
  },
]
