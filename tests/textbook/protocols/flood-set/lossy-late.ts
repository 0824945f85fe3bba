// The same as lossy.ts, except that the nodes send nothing while they start. The verdict must not depend on that.
import { defineProtocol } from 'quorate'
import { declaration, FloodSet } from './flood-set.ts'

class LateStart extends FloodSet {
  override beginFirstRound() {
    this.host.setTimer('round', 1_000)
  }
}

export default defineProtocol({
  ...declaration,
  name: 'flood-set-lossy-late',
  node: LateStart,
  channels: 'lossy',
})
