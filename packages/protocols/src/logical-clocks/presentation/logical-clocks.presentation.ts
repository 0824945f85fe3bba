import type { AnyNode, Caption, FaultState, NodeId, Presentation } from '@quorate/protocol-api'
import type { LamportClocks, LamportMessage } from '../lamport-clocks.ts'
import type { VectorClocks, VectorMessage } from '../vector-clocks.ts'

export const lamportPresentation: Presentation<LamportClocks> = {
  summary: ({ clock }) => ({ status: 'follower', role: 'clock', value: String(clock) }),
  message: (message) => ({
    kind: 'data',
    text: `sends timestamp ${(message as LamportMessage).stamp}`,
  }),
  caption: (nodes, faults) =>
    caption(nodes, faults, {
      title: 'Each process counts its events.',
      reason:
        'A message carries its sender’s clock, and the receiver advances its own clock past that value. So an effect always has a higher timestamp than its cause.',
    }),
}

export const vectorPresentation: Presentation<VectorClocks> = {
  summary: ({ now }) => ({ status: 'follower', role: 'vector', value: now.join(' ') }),
  message: (message) => ({
    kind: 'data',
    text: `sends the vector ${(message as VectorMessage).stamp.join(' ')}`,
  }),
  caption: (nodes, faults) =>
    caption(nodes, faults, {
      title: 'Each process counts the events of every process.',
      reason:
        'A message carries its sender’s whole vector. One timestamp is less than another only if its event happened before the other.',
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
    title: 'The network is partitioned.',
    reason:
      'An event on one side cannot cause an event on the other, so such events are concurrent.',
  }
}
