import type { AnyNode, Caption, FaultState, NodeId, Presentation } from '../../../model/index.ts'
import type { LamportClocks, LamportMessage } from '../lamport-clocks.ts'
import type { VectorClocks, VectorMessage } from '../vector-clocks.ts'

export const lamportPresentation: Presentation<LamportClocks> = {
  summary: ({ clock }) => ({ standing: 'follows', role: 'clock', value: String(clock) }),
  message: (message) => ({
    sense: 'carries',
    text: `was sent at ${(message as LamportMessage).stamp} by the clock of its sender`,
  }),
  caption: (nodes, faults) =>
    caption(nodes, faults, {
      title: 'Each process counts its events.',
      reason:
        'A message carries the count of its sending, and its receiver counts on from the higher one. So an effect always has a higher stamp than its cause.',
    }),
}

export const vectorPresentation: Presentation<VectorClocks> = {
  summary: ({ now }) => ({ standing: 'follows', role: 'vector', value: now.join(' ') }),
  message: (message) => ({
    sense: 'carries',
    text: `has seen ${(message as VectorMessage).stamp.join(' ')} events of the processes`,
  }),
  caption: (nodes, faults) =>
    caption(nodes, faults, {
      title: 'Each process counts the events of all.',
      reason:
        'A message carries all counts of its sender. Of two stamps one is less only if its event may have caused the other.',
    }),
}

/** @param whole the caption to use while the network is not partitioned */
function caption(
  nodes: ReadonlyMap<NodeId, AnyNode>,
  { sides }: FaultState,
  whole: Caption,
): Caption {
  if (nodes.size === 0) return { title: 'Every process is down.', reason: 'So nothing happens.' }
  if (sides.length === 1) return whole
  return {
    title: 'The network is cut.',
    reason:
      'No event on one side can be the cause of one on the other, so nobody can say which of them came first.',
  }
}
