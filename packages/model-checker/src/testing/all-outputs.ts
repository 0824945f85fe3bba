import type { NodeId } from '@quorate/protocol-api'
import type { HistoryVariable } from '../world/history.ts'

/** Every output with its node, in order: the finest possible history. */
export const allOutputs: HistoryVariable<readonly (readonly [NodeId, string])[]> = {
  initial: [],
  observes: ({ outputs, replies }) => outputs.length + replies.length > 0,
  after: (history, { node, outputs, replies }) => [
    ...history,
    [node, JSON.stringify([outputs, replies])],
  ],
  identity: {
    hash: (history) => history.length,
    equal: (left, right) => JSON.stringify(left) === JSON.stringify(right),
  },
  rename: (history, renaming) => history.map(([node, text]) => [renaming[node] as NodeId, text]),
  always: [],
}
