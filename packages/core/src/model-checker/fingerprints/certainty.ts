/** How certain a search is that it has not missed a state. */
export type Certainty =
  /** States were compared in full, so none was mistaken for another. */
  | { readonly kind: 'exact' }
  /**
   * States were told apart by a hash alone. Two states with the same hash count as one, and what follows
   * the second was not seen.
   */
  | {
      readonly kind: 'hashed'
      /** The size of a fingerprint. */
      readonly bits: number
      /** An upper bound on the probability that any state was missed. */
      readonly omissionProbability: number
    }
  /** States were told apart by a few bits each in one array. Some states were missed, and so was what follows them. */
  | {
      readonly kind: 'bitstate'
      /** The size of the bit array. */
      readonly bits: number
      /** The number of bits set per state. */
      readonly hashes: number
      /**
       * Bits in the array per visited state (Holzmann's hash factor). At 100 or more, almost no state is
       * missed.
       */
      readonly hashFactor: number
      /** The expected fraction of reached states that were missed because of hash collisions. */
      readonly omittedShare: number
    }
  /** Random walks: what was seen is a sample. */
  | {
      readonly kind: 'sampled'
      readonly seed: number
      readonly walks: number
      /** The total over all walks. */
      readonly steps: number
    }
