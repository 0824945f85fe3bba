// Majority-ack uniform reliable broadcast (Cachin, Guerraoui and Rodrigues, section 3.4).
//
// Model: as in eager.ts.
// Theorem: if any node delivers the message, then every correct node does, because a majority includes a correct node.
import { defineProtocol } from 'quorate'
import { declaration, EagerBroadcast, uniformAgreement } from './eager.ts'

class MajorityAckBroadcast extends EagerBroadcast {
  override canDeliver() {
    return this.ack.size > this.host.nodes.length / 2
  }
}

export default defineProtocol({
  ...declaration,
  name: 'majority-ack-broadcast',
  node: MajorityAckBroadcast,
  goals: [uniformAgreement],
})
