// The Byzantine validator of ibft-malformed-seal.yaml. It is not declared with the protocol, because a
// search must find the bug without it.

import { defineProtocol } from 'quorate'
import protocol, { Ibft } from '../ibft-malformed-seal.ts'

class MalformedSeal extends Ibft {
  override sendToAll(message: Parameters<Ibft['sendToAll']>[0]) {
    if (message.kind !== 'vote' || message.vote.phase !== 'commit' || message.vote.round > 0)
      return super.sendToAll(message)
    const malformed = { ...message, by: { ...message.by, signature: new Uint8Array() } }
    for (const peer of this.host.peers) this.host.send(peer, peer === 0 ? message : malformed)
  }

  override announce() {
    this.prepared = undefined
    super.announce()
  }
}

export default defineProtocol({
  ...protocol,
  attacks: [
    {
      name: 'malformed-seal',
      node: MalformedSeal,
      what: 'sends a valid seal of round 0 only to validator 0, and hides its prepared certificate',
      inChaos: false,
    },
  ],
})
