/** The certainty that a search has not missed a state. */
export type Certainty =
  /** States were compared in full, so none was mistaken for another. */
  | { readonly kind: 'exact' }
  /**
   * States were compared by fingerprint. After a collision, the second state is not expanded.
   */
  | {
      readonly kind: 'hashed'
      /** The size of a fingerprint. */
      readonly bits: number
      /** An upper bound on the probability that any state was missed. */
      readonly omissionProbability: number
    }
  /** Bitstate hashing. Some states may have been missed, and with them their successors. */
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
  /** Random walks: the visited states are a sample. */
  | {
      readonly kind: 'sampled'
      readonly seed: number
      readonly walks: number
      /** The total over all walks. */
      readonly steps: number
    }
