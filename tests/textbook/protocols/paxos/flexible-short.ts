// With q1 + q2 = n, a quorum of phase 1 can miss every acceptor that voted for the chosen value.
import { defineProtocol } from 'quorate'
import { declaration, FlexiblePaxos } from './flexible.ts'

class ShortQuorum extends FlexiblePaxos {
  override q1() {
    return 3
  }
}

export default defineProtocol({ ...declaration, name: 'flexible-paxos-short', node: ShortQuorum })
