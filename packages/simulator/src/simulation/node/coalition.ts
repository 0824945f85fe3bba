import type { AnyNode, NodeId } from '@quorate/protocol-api'
import type { Coalition } from '@quorate/protocol-api/contract/coalition'
import { checkDelay, checkReceiver } from '@quorate/protocol-api/contract/host-calls'
import type { SimulatorForNodes } from './simulator-for-nodes.ts'

/** The coalition as one of its members uses it. */
export function coalitionFor(
  simulator: SimulatorForNodes,
  self: NodeId,
  members: readonly NodeId[],
): Coalition<unknown, AnyNode> {
  return {
    members,
    memory: simulator.coalitionMemory,
    observe: (node) => simulator.hostOf(node).node,
    deliverAfter(to, message, delayMicros) {
      checkReceiver(to, message, simulator.options.nodes)
      checkDelay('deliverAfter', delayMicros)
      const { nowMicros, trace, transmission } = simulator
      const arrival = nowMicros + Math.max(0, Math.round(delayMicros))
      transmission.messageAt(self, to, message, trace.current, nowMicros, arrival)
    },
    signAs(member, bytes) {
      if (members.includes(member)) return simulator.signatures.sign(member, bytes)
      throw new RangeError(`signAs(${member}): only a Byzantine node shares its key`)
    },
  }
}
