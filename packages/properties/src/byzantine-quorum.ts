/**
 * Whether any two sets of `signers` nodes share a correct node, provided that fewer than a third are
 * Byzantine. Checkers use this so that they do not rely on a protocol's own definition of a quorum.
 * @param signers the number of nodes that signed, or their voting power
 * @param all the number of nodes, or the total voting power
 */
export function isByzantineQuorum(signers: number, all: number): boolean {
  const shared = 2 * signers - all
  return 3 * shared >= all
}
