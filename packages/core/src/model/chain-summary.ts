/** A block, and by its parents the whole branch that ends in it: for protocols that build a tree of blocks. */
export interface BlockSummary {
  readonly id: string
  readonly height: number
  /** Undefined for the first block of all. */
  readonly parent: BlockSummary | undefined
}

/** Where one node stands in the tree of blocks. */
export interface ChainSummary {
  /** Its chain ends here, as far as others can tell. */
  readonly tip: BlockSummary
  /** It works on the block after this one: another than the tip where it mines in secret. */
  readonly minesOn: BlockSummary | undefined
}
