import type { CheckWorld } from '@quorate/protocol-api'

/** With one slot per epoch every validator attests in every slot, and epoch 1 is final when slot 5 begins. */
function lockstep(validators: number) {
  return {
    timing: 'lockstep',
    parameters: { validators, slotsPerEpoch: 1, shuffleSeed: 0 },
  } as const
}

export const gasperWorlds: readonly CheckWorld[] = [
  {
    name: 'two nodes, six slots, a lost message',
    nodes: 2,
    ...lockstep(2),
    bounds: { timeouts: 'any', losses: 1 },
    atMost: { slot: 6 },
  },
  {
    name: 'two nodes, one slot, a crash, asynchronous disks',
    nodes: 2,
    ...lockstep(2),
    disk: 'asynchronous',
    bounds: { timeouts: 'any', crashes: 1 },
    atMost: { slot: 1 },
  },
  {
    name: 'three nodes, one of them twins with a quarter of the stake, six slots',
    nodes: 3,
    stakes: [2, 1, 1],
    ...lockstep(4),
    twins: [{ node: 1, second: [2], hears: 'at once' }],
    bounds: { timeouts: 'any' },
    atMost: { slot: 6 },
  },
]
