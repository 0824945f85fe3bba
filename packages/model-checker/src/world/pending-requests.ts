import type { NodeId, RequestId } from '@quorate/protocol-api/contract/identity'
import { mixText } from '@quorate/protocol-api/contract/schema'
import type { HistoryVariable } from './history.ts'

/** The requests without a reply, in alphabetical order, each with the node that got it. */
type PendingRequests = readonly (readonly [request: string, node: NodeId])[]

const nameOf = ({ client, sequence }: RequestId) => `request ${sequence} of client ${client}`

/**
 * Checks that every request has been completed or rejected in a quiescent state. Safety alone would accept a
 * protocol that never finishes a read or a membership change.
 */
export const pendingRequestsHistory: HistoryVariable<PendingRequests> = {
  initial: [],
  observes: ({ invoked, replies }) => invoked !== undefined || replies.length > 0,
  after(open, { node, invoked, replies }) {
    const nodes = new Map(open)
    if (invoked) nodes.set(nameOf(invoked), node)
    for (const { request } of replies) nodes.delete(nameOf(request))
    return [...nodes].sort(([left], [right]) => (left < right ? -1 : 1))
  },
  identity: {
    hash: (open) => mixText(0, open.join()),
    equal: (left, right) => left.join() === right.join(),
  },
  rename: (open, renaming) => open.map(([request, node]) => [request, renaming[node] as NodeId]),
  always: [],
  settled: [
    {
      property: 'requests are answered',
      broken: ([first]) =>
        first && {
          nodes: [first[1]],
          message: `node ${first[1]} has not answered ${first[0]}, and no message can change that`,
        },
    },
  ],
}
