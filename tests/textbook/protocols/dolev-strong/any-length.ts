// If nodes do not count the signatures, the sender can show a value to one node in the last round, when it is too late
// to relay that value.
import { defineProtocol } from 'quorate'
import { DolevStrong, declaration } from './dolev-strong.ts'

class AnyLength extends DolevStrong {
  override isLongEnough() {
    return true
  }
}

export default defineProtocol({ ...declaration, name: 'dolev-strong-any-length', node: AnyLength })
