// A reduced model of Dekaf's issue 3342. A new epoch resets the sequence numbers of only one partition. The other
// partition then sees a gap, which causes another epoch, in which a batch that is sent again looks new.
import { defineProtocol, type NodeId } from 'quorate'
import { declaration, IdempotentProducer } from './idempotent-producer.ts'

class OneCounter extends IdempotentProducer {
  override partitionsToReset(failed: NodeId) {
    return [failed]
  }
}

export default defineProtocol({ ...declaration, name: 'producer-one-counter', node: OneCounter })
