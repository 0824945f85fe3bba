import type { CheckWorld } from '@quorate/protocol-api'

// Samples this small prove nothing about the rate of disagreement, but they explore the bookkeeping of polls.

const proposals = (...colours: string[]) => colours.map((propose, node) => ({ propose, node }))

export const snowballWorlds: readonly CheckWorld[] = [
  {
    name: 'three nodes that agree, a timeout',
    nodes: 3,
    parameters: { k: 1, alphaPreference: 1, alphaConfidence: 1, beta: 1 },
    commands: proposals('red'),
    draws: [0, 0.4, 0.7],
    bounds: { timeouts: 1 },
  },
  {
    name: 'two nodes that agree, a crash, asynchronous disks',
    nodes: 2,
    parameters: { k: 2, alphaPreference: 2, alphaConfidence: 2, beta: 1 },
    commands: proposals('red'),
    draws: [0, 0.5],
    bounds: { timeouts: 1, crashes: 1 },
    disk: 'asynchronous',
  },
  {
    name: 'two nodes that disagree, three polls each',
    nodes: 2,
    parameters: { k: 2, alphaPreference: 2, alphaConfidence: 2, beta: 2 },
    commands: proposals('red', 'blue'),
    draws: [0, 0.5],
    bounds: { timeouts: 2 },
    atMost: { poll: 3 },
    // Unlucky samples make even correct nodes disagree.
    properties: ['polls are valid', 'decisions follow the polls'],
  },
]

export const snowmanWorlds: readonly CheckWorld[] = [
  {
    name: 'two nodes, one slot, three polls each',
    nodes: 2,
    parameters: { k: 1, alphaPreference: 1, alphaConfidence: 1, beta: 2, slotMs: 100 },
    draws: [0, 0.5],
    clock: 'deadlines',
    bounds: { timeouts: { slot: 1, poll: 2 } },
    atMost: { poll: 3 },
  },
  {
    name: 'two nodes, one slot, a crash',
    nodes: 2,
    parameters: { k: 1, alphaPreference: 1, alphaConfidence: 1, beta: 1, slotMs: 100 },
    draws: [0, 0.5],
    clock: 'deadlines',
    bounds: { timeouts: { slot: 1, poll: 1 }, crashes: 1 },
    atMost: { poll: 2 },
    disk: 'asynchronous',
  },
]
