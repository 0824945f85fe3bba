// A reduced model of librdkafka's issue 4953. The producer begins a new epoch after any gap. If the other partition has
// appended a batch whose acknowledgement was lost, that partition appends the batch again.
import { defineProtocol } from 'quorate'
import { declaration, IdempotentProducer } from './idempotent-producer.ts'

class BumpsOnGap extends IdempotentProducer {
  override needsNewEpoch() {
    return true
  }
}

export default defineProtocol({ ...declaration, name: 'producer-bumps-on-gap', node: BumpsOnGap })
