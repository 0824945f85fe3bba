// The correct detector, with strong accuracy as a monitor instead of an invariant. The verdict must be the same.
import { defineProtocol, type Monitor, type NodeId } from 'quorate'
import { declaration } from './perfect-detector.ts'

const strongAccuracy: Monitor<{ crashed: NodeId | undefined }> = {
  property: 'strong accuracy',
  initial: { crashed: undefined },
  crashed(state, { node }) {
    state.crashed = node
  },
  output({ crashed }, { node, output }) {
    if (output.kind !== 'custom') return
    const suspected: readonly NodeId[] = output.value
    if (suspected.every((peer) => peer === crashed)) return
    return `node ${node} suspects a live node`
  },
}

export default defineProtocol({
  ...declaration,
  name: 'detector-with-monitor',
  invariants: [],
  monitors: [strongAccuracy],
})
