// With K = 2, the bottom machine may never reach a state that no other machine has. Several tokens then circulate for
// ever.
import { defineProtocol } from 'quorate'
import { declaration, TokenRing } from './token-ring.ts'

export class SmallK extends TokenRing {
  override k() {
    return 2
  }
}

export default defineProtocol({ ...declaration, name: 'token-ring-small-k', node: SmallK })
