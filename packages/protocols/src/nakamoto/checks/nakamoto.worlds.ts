import type { CheckWorld } from '@quorate/protocol-api'

/** Worlds for the model checker: any miner finds a block at any time, and announcements arrive in any order. */
export const nakamotoWorlds: readonly CheckWorld[] = [
  { name: 'two nodes, two blocks', nodes: 2, bounds: { blocks: 2 }, opening: 'settled' },
  {
    name: 'two nodes, two blocks, a crash',
    nodes: 2,
    bounds: { blocks: 2, crashes: 1 },
    opening: 'settled',
  },
  {
    name: 'two nodes that do not know each other yet, two blocks',
    nodes: 2,
    bounds: { blocks: 2 },
  },
  { name: 'two nodes, three blocks', nodes: 2, bounds: { blocks: 3 }, opening: 'settled' },
  { name: 'three nodes, two blocks', nodes: 3, bounds: { blocks: 2 }, opening: 'settled' },
]
