// Uniform consensus needs f + 2 rounds if f ≤ t − 2 (Charron-Bost and Schiper 2004; Keidar and Rajsbaum 2003). Here a
// node decides as it begins its announcement. It may be the only node with the least value, and crash.
import { defineProtocol } from 'quorate'
import { declaration, EarlyDeciding } from './early-deciding.ts'

class OneRoundEarlier extends EarlyDeciding {
  override beginRound() {
    super.beginRound()
    if (this.isEarly) this.decide()
  }
}

export default defineProtocol({
  ...declaration,
  name: 'deciding-one-round-earlier',
  node: OneRoundEarlier,
})
