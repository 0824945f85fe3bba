// Maekawa's algorithm without its messages INQUIRE and RELINQUISH. A site asks all its voters at once, so each of three
// sites can get one vote, and wait for ever for the other.
import { defineProtocol } from 'quorate'
import { declaration, OrderedMutex } from './ordered.ts'

class BasicMaekawa extends OrderedMutex {
  override requestVotes() {
    if (this.votes > 0) return
    for (const voter of this.quorum()) this.host.send(voter, { kind: 'request' })
  }
}

export default defineProtocol({ ...declaration, name: 'basic-maekawa', node: BasicMaekawa })
