/** How sure a search is that it has seen all states that it reports about. */
export type Certainty =
  /** No two states were confused. */
  | { readonly kind: 'exact' }
  /**
   * States were told apart by a hash alone. Two states with the same hash count as one, and what follows
   * the second was not seen.
   */
  | {
      readonly kind: 'hashed'
      /** Of each hash. */
      readonly bits: number
      /** An upper bound of the probability that any state was missed. */
      readonly omissionProbability: number
    }
  /** States were told apart by a few bits each in one array. Some states were missed, and so was what follows them. */
  | {
      readonly kind: 'bitstate'
      /** Of the array. */
      readonly bits: number
      /** How many bits stand for a state. */
      readonly hashes: number
      /** Bits of the array for each state seen (Holzmann's hash factor). From 100 on, almost no state is missed. */
      readonly hashFactor: number
      /** The expected share of the reached states that were taken for others, and so missed. */
      readonly omittedShare: number
    }
  /** Random walks: what was seen is a sample. */
  | {
      readonly kind: 'sampled'
      readonly seed: number
      readonly walks: number
      /** In all walks together. */
      readonly steps: number
    }
