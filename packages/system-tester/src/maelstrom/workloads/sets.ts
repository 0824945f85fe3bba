import type { Random } from '@quorate/primitives/random'
import type { Invocation, Workload } from '../../messages/workload.ts'
import { call, list } from './replies.ts'
import { checkSet } from './set-checker.ts'
import { topologyOf } from './topologies.ts'

const read: Invocation = { f: 'read', value: null }

/** Half of the operations are reads. The others add 0, 1, 2 and so on. */
function addsAndReads(f: string, random: Random): () => Invocation {
  let next = 0
  return () => (random.bernoulli(0.5) ? { f, value: next++ } : read)
}

export const broadcast: Workload = {
  name: 'broadcast',
  summary: 'deliver every message to every node',
  readOnly: ['read'],
  setUp: ({ topology, nodeIds }) => ({ type: 'topology', topology: topologyOf(topology, nodeIds) }),
  generator({ topology, nodeIds }, random) {
    // An unknown topology must be refused before any node starts.
    topologyOf(topology, nodeIds)
    return addsAndReads('broadcast', random)
  },
  finalInvocations: () => [read],
  client: () =>
    function* ({ f, value }) {
      if (f === 'read') return (yield* call({ type: 'read' }, { messages: list })).messages
      yield* call({ type: 'broadcast', message: value }, {})
      return value
    },
  check: (history) => checkSet(history, { element: 'message', added: 'broadcast' }),
}

export const gSet: Workload = {
  name: 'g-set',
  summary: 'replicate a set that only grows',
  readOnly: ['read'],
  generator: (_, random) => addsAndReads('add', random),
  finalInvocations: () => [read],
  client: () =>
    function* ({ f, value }) {
      if (f === 'read') return (yield* call({ type: 'read' }, { value: list })).value
      yield* call({ type: 'add', element: value }, {})
      return value
    },
  check: (history) => checkSet(history, { element: 'element', added: 'added' }),
}
