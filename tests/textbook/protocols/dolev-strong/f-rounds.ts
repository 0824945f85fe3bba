// Even with signatures, f rounds are too few (Dolev and Strong 1983). With f = 1, the sender signs two values, and the
// other nodes have no round in which to compare them.
import { defineProtocol } from 'quorate'
import { DolevStrong, declaration } from './dolev-strong.ts'

export class FRounds extends DolevStrong {
  override rounds() {
    return this.f()
  }
}

export default defineProtocol({ ...declaration, name: 'dolev-strong-f-rounds', node: FRounds })
