import type { CheckWorld } from '@quorate/protocol-api'

/** The random draws that a traitor makes before each message. */
const anything = [0, 0.5] as const

/** Rounds as in the paper: every message arrives before its round ends, in any order. */
const rounds = { timing: 'lockstep', bounds: { timeouts: 'any' } } as const

const ordered = [{ propose: 'attack', node: 0 }] as const

/** Every behaviour of one traitor, in every position. */
export const oralWorlds: readonly CheckWorld[] = [
  { name: 'four generals, all loyal', nodes: 4, commands: ordered, ...rounds },
  {
    name: 'four generals, the commander a traitor who sends arbitrary orders',
    nodes: 4,
    attackers: [{ node: 0, attack: 'arbitrary-orders' }],
    draws: anything,
    ...rounds,
  },
  {
    name: 'four generals, a lieutenant a traitor who sends arbitrary orders',
    nodes: 4,
    commands: ordered,
    attackers: [{ node: 3, attack: 'arbitrary-orders' }],
    draws: anything,
    ...rounds,
  },
]

/** One traitor among three generals, or two among four, who sign any order and send it to anyone. */
export const signedWorlds: readonly CheckWorld[] = [
  {
    name: 'three generals, the commander a traitor who signs arbitrary orders',
    nodes: 3,
    attackers: [{ node: 0, attack: 'arbitrary-orders' }],
    draws: anything,
    ...rounds,
  },
  {
    name: 'three generals, a lieutenant a traitor who sends arbitrary orders',
    nodes: 3,
    commands: ordered,
    attackers: [{ node: 2, attack: 'arbitrary-orders' }],
    draws: anything,
    ...rounds,
  },
  {
    name: 'four generals, the commander a traitor who signs arbitrary orders',
    nodes: 4,
    attackers: [{ node: 0, attack: 'arbitrary-orders' }],
    draws: anything,
    ...rounds,
  },
  {
    name: 'four generals, the commander and a lieutenant traitors who send arbitrary orders',
    nodes: 4,
    parameters: { traitors: 2 },
    attackers: [
      { node: 0, attack: 'arbitrary-orders' },
      { node: 3, attack: 'arbitrary-orders', hears: 'at once' },
    ],
    draws: anything,
    ...rounds,
  },
]

/** Five generals, so that a lieutenant's values can be tied. */
export const fiveGenerals: CheckWorld = {
  name: 'five generals, the commander a traitor who sends arbitrary orders',
  nodes: 5,
  attackers: [{ node: 0, attack: 'arbitrary-orders' }],
  draws: anything,
  ...rounds,
}

/** A lieutenant who sends an order that the commander never signed. */
export const forger: CheckWorld = {
  name: 'three generals, a lieutenant who forges',
  nodes: 3,
  commands: ordered,
  attackers: [{ node: 2, attack: 'forges-order' }],
  ...rounds,
}

/** Two traitors among four, both running the same attack. */
export function conspiracy(attack: string): CheckWorld {
  return {
    name: `four generals, two traitors: ${attack}`,
    nodes: 4,
    parameters: { traitors: 2 },
    commands: ordered,
    draws: [0, 0.9],
    attackers: [
      { node: 0, attack },
      { node: 3, attack },
    ],
    ...rounds,
  }
}
