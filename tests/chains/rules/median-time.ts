import type { Block } from 'quorate'

/** The median timestamp of a block and its latest ancestors, which Bitcoin calls the median time past. */
export function medianTimeMs(block: Block, blocks = 11): number {
  const times = block.latest(blocks).map(({ timeMs }) => timeMs)
  return times.sort((a, b) => a - b)[times.length >> 1] ?? 0
}
