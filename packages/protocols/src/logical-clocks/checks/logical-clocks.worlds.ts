import type { CheckWorld } from '@quorate/protocol-api'

/**
 * Every interleaving of a few steps of two processes. A step makes two random draws: whether it sends (a low
 * draw means yes), and to whom.
 */
export const clockWorlds: readonly CheckWorld[] = [
  {
    name: 'two processes, three steps, a message lost and one repeated',
    nodes: 2,
    draws: [0, 0.9],
    bounds: { timeouts: 3, losses: 1, duplications: 1 },
  },
  {
    name: 'two processes, three steps, a crash, a message lost and one repeated, asynchronous disks',
    nodes: 2,
    draws: [0, 0.9],
    bounds: { timeouts: 3, crashes: 1, losses: 1, duplications: 1 },
    disk: 'asynchronous',
  },
]
