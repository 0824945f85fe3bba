import type { Declaration } from './random-declaration.ts'

const cluster = {
  defaultNodes: undefined,
  minNodes: undefined,
  crashes: 'recover',
  maxFaulty: 'minority',
} as const

const defaults: Declaration = {
  family: 'crash',
  nodes: cluster,
  channels: 'lossy',
  synchrony: 'partially synchronous',
  messagesSurviveSender: false,
  clocks: undefined,
  takesDelayBound: false,
  omitsDefaults: true,
  readsClock: true,
  userNodes: undefined,
  userBatchSize: undefined,
}

/** Together, these give each member of the system model each of its values, whatever the seed draws. */
export const fixedDeclarations: { readonly [name: string]: Declaration } = {
  'nothing declared': defaults,
  'reliable channels': { ...defaults, channels: 'reliable', readsClock: false },
  'synchronous, reliable': {
    ...defaults,
    nodes: { ...cluster, crashes: 'stop' },
    channels: 'reliable',
    synchrony: 'synchronous',
    takesDelayBound: true,
  },
  'synchronous, lossy': {
    ...defaults,
    nodes: { ...cluster, defaultNodes: 4, minNodes: 3, maxFaulty: 1 },
    synchrony: 'synchronous',
    clocks: { largestJumpMicros: 0, largestDriftPpm: 0, maxOffsetMicros: 5_000 },
    takesDelayBound: true,
    omitsDefaults: false,
  },
  'roles on ordered channels': {
    ...defaults,
    nodes: {
      roles: [
        { name: 'controller', counts: [1], crashes: 'recover', maxFaulty: 0, commands: [] },
        { name: 'store', counts: [2], crashes: 'never', maxFaulty: 0, commands: ['put'] },
      ],
    },
    channels: 'fifo',
    synchrony: 'asynchronous',
    clocks: { largestJumpMicros: 500_000, largestDriftPpm: 1_000 },
    recoveryMicros: 90_000_000,
  },
  'messages that survive': {
    ...defaults,
    family: 'byzantine',
    nodes: {
      roles: [
        { name: 'controller', counts: [1], crashes: 'recover', maxFaulty: 0, commands: [] },
        { name: 'store', counts: [3, 2], crashes: 'stop', maxFaulty: 'minority', commands: [] },
      ],
    },
    channels: { lose: false, duplicate: true, reorder: true },
    messagesSurviveSender: true,
    takesDelayBound: true,
    omitsDefaults: false,
  },
  'short outages': {
    ...defaults,
    channels: { lose: true, duplicate: false, reorder: false },
    longestOutageMicros: 300_000,
  },
  'a lowered tolerance': {
    ...defaults,
    nodes: { ...cluster, defaultNodes: 5 },
    loweredMaxFaulty: 1,
    channels: 'reliable',
    readsClock: false,
  },
}
