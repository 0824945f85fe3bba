// A majority is too small for a fast quorum. The chosen value may then have only a minority of the votes that the next
// proposer sees.
import { defineProtocol } from 'quorate'
import { FastPaxos } from './fast.ts'
import { declaration } from './flexible.ts'

class ShortFastQuorum extends FastPaxos {
  override fastQuorum() {
    return 3
  }
}

export default defineProtocol({ ...declaration, name: 'fast-paxos-short', node: ShortFastQuorum })
