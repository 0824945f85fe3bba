import type { CheckWorld } from '@quorate/protocol-api'

/** Worlds for the model checker. Rounds may end at any time, so any message may be too late. */
export const dlsWorlds: readonly CheckWorld[] = [
  {
    name: 'two processors with different inputs, four rounds',
    nodes: 2,
    commands: [
      { propose: 'a', node: 0 },
      { propose: 'b', node: 1 },
    ],
    bounds: { timeouts: 'any' },
    atMost: { round: 4 },
  },
]

/** A Byzantine processor announces a false decision. */
export const falseDecisions: CheckWorld = {
  name: 'four processors, one of which announces false decisions, two rounds',
  nodes: 4,
  commands: [...'abba'].map((propose, node) => ({ propose, node })),
  attackers: [{ node: 0, attack: 'false-decision', hears: 'at once' }],
  bounds: { timeouts: 2 },
  atMost: { round: 2 },
}

/** The same for two phases. */
export const twoPhases: CheckWorld = {
  ...(dlsWorlds[0] as CheckWorld),
  name: 'two processors with different inputs, eight rounds',
  atMost: { round: 8 },
}
