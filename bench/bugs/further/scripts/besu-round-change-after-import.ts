// The Byzantine validator of besu-round-change-after-import.yaml. It is not declared with the protocol,
// because a search must find the bug without it.

import { defineProtocol } from 'quorate'
import protocol, { Ibft } from '../besu-round-change-after-import.ts'

class WithheldPrepare extends Ibft {
  override sendToAll(message: Parameters<Ibft['sendToAll']>[0]) {
    const isWithheld = message.kind !== 'vote' || message.vote.phase === 'prepare'
    for (const peer of this.host.peers) if (peer !== 2 || !isWithheld) this.host.send(peer, message)
    this.receive(this.host.self, message)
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
      name: 'withheld-prepare',
      node: WithheldPrepare,
      what: 'sends only commits to validator 2, and hides its prepared certificate',
      inChaos: false,
    },
  ],
})
