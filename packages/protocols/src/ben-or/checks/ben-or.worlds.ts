import type { CheckWorld, WorldCommand } from '@quorate/protocol-api'

/** Node 0 is asked to propose the first bit, node 1 the second, and so on. */
export function bits(values: string): WorldCommand[] {
  return [...values].map((propose, node) => ({ propose, node }))
}

/** Both sides of the coin, wherever one is tossed. */
export const coin = [0, 0.75] as const

/** Worlds for the model checker: every coin toss and every message order. */
export const benOrWorlds: readonly CheckWorld[] = [
  {
    name: 'two nodes with different inputs, four rounds',
    nodes: 2,
    commands: bits('01'),
    draws: coin,
    atMost: { round: 4 },
  },
  {
    name: 'three with the same input, the first round',
    nodes: 3,
    commands: bits('111'),
    draws: coin,
    atMost: { round: 1 },
  },
  {
    name: 'two against one, the first round, a crash',
    nodes: 3,
    commands: bits('011'),
    draws: coin,
    bounds: { crashes: 1 },
    atMost: { round: 1 },
  },
  {
    name: 'two against one, two rounds, one node in the first round only',
    nodes: 3,
    commands: bits('011'),
    draws: coin,
    only: [{ field: 'round', is: [0, 1], nodes: [0] }],
    atMost: { round: 2 },
  },
]

/** The same for the Byzantine protocol. With so few nodes t is 0, so each node waits for all. */
export const byzantineBenOrWorlds: readonly CheckWorld[] = [
  {
    name: 'two nodes with different inputs, four rounds',
    nodes: 2,
    commands: bits('01'),
    draws: coin,
    atMost: { round: 4 },
  },
  {
    name: 'two against one, two rounds, a crash',
    nodes: 3,
    commands: bits('011'),
    draws: coin,
    bounds: { crashes: 1 },
    atMost: { round: 2 },
    liveness: false,
  },
]
