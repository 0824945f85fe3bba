// Best-effort broadcast (Cachin, Guerraoui and Rodrigues, section 3.2): only the sender sends the message.
//
// Model: as in eager.ts.
// Theorem: agreement does not hold, because the sender can crash when it has reached only some of the nodes.
import { defineProtocol, type NodeId } from 'quorate'
import { declaration, EagerBroadcast } from './eager.ts'

class BestEffortBroadcast extends EagerBroadcast {
  override relaysFrom(node: NodeId) {
    return node === this.host.self
  }
}

export default defineProtocol({
  ...declaration,
  name: 'best-effort-broadcast',
  node: BestEffortBroadcast,
})
