/** How many of the latest blocks are listed consecutively. */
const dense = 10
/** No peer may send a longer locator (MAX_LOCATOR_SZ in Bitcoin Core). */
export const maxLocator = 101

/**
 * The heights in a block locator, highest first: the latest ten, then steps that double, then the
 * genesis block. With a few dozen hashes, the receiver finds the last common block to within a factor of
 * two of its depth.
 */
export function locatorHeights(tipHeight: number): number[] {
  const heights: number[] = []
  let step = 1
  for (let height = tipHeight; height > 0; height -= step) {
    if (heights.length >= dense) step *= 2
    heights.push(height)
  }
  heights.push(0)
  return heights
}
