/** The name of the property, in runs and in the report on incentives. */
export const paceProperty = 'pace'
/** The pace is judged over this many blocks. By chance, their mean interval is off by about a tenth. */
export const paceWindowBlocks = 100
/** A chain that is this many times faster or slower than its target has lost its pace. */
export const maxPaceFactor = 10

/**
 * Whether a chain has lost its pace. All times are true ones, not timestamps.
 * @param height of the honest miners' head
 * @param foundMs when the block so many steps behind that head was found; 0 for the genesis block
 */
export function lostPace(
  height: number,
  foundMs: (steps: number) => number,
  nowMs: number,
  intervalMs: number,
): 'slow' | 'fast' | undefined {
  const targetMs = paceWindowBlocks * intervalMs
  const startMs = foundMs(Math.min(height, paceWindowBlocks))
  if (nowMs - startMs > maxPaceFactor * targetMs) return 'slow'
  const isFast = height >= paceWindowBlocks && maxPaceFactor * (foundMs(0) - startMs) < targetMs
  return isFast ? 'fast' : undefined
}
