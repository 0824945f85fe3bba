// K = 2, from a fixed state with three tokens. A state with one token is always reachable, but a fair run can avoid it.
import { defineProtocol } from 'quorate'
import { SmallK } from './small-k.ts'
import { declaration } from './token-ring.ts'

class BadStart extends SmallK {
  override firstState() {
    return this.host.self % 2
  }
}

export default defineProtocol({ ...declaration, name: 'token-ring-bad-start', node: BadStart })
