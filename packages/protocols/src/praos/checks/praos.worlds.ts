import type { CheckWorld } from '@quorate/protocol-api'

/** Each of three nodes has a timer in each slot. */
const slots = (count: number) => ({ timing: 'lockstep', bounds: { timeouts: 3 * count } }) as const

export const praosWorlds: readonly CheckWorld[] = [
  {
    name: 'two leaders in one slot, then one in each',
    nodes: 3,
    parameters: { k: 1 },
    winners: [[], [0, 1], [2], [0]],
    ...slots(3),
  },
  {
    name: 'a leader that sends invalid blocks',
    nodes: 3,
    parameters: { k: 2 },
    attackers: [{ node: 0, attack: 'invalid-blocks', hears: 'at once' }],
    winners: [[], [], [0], [1]],
    ...slots(3),
  },
  {
    name: 'a twin leads two slots of five',
    nodes: 3,
    parameters: { k: 2 },
    commands: [{ command: { kind: 'submit', transaction: 'a', awaits: 'included' }, node: 0 }],
    twins: [{ node: 0, second: [2], hears: 'at once' }],
    winners: [[], [0], [0], [1], [2], [1]],
    timing: 'lockstep',
    bounds: { timeouts: 20 },
  },
]
