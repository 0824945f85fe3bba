// The Raft of `raft-early-change.ts`, with that bug fixed.
//
// The bug (section 4.2.2 of Ongaro's dissertation warns of it): a leader that removes itself still
// counts itself when it commits entries. With fixed=1 it counts only the voters. The bug needs 3 nodes.

import { defineProtocol } from 'quorate'
import { declaration, Raft } from './raft-early-change.ts'

class RemovedLeaderCounts extends Raft {
  override mayChangeInTerm() {
    return this.termAt(this.commit) === this.term
  }

  override isStored(index: number) {
    if (this.parameters.fixed) return super.isStored(index)
    const followers = this.voters().filter((node) => node !== this.host.self)
    const copies = 1 + followers.filter((node) => (this.match.get(node) ?? 0) >= index).length
    return 2 * copies > this.voters().length
  }
}

export default defineProtocol({
  ...declaration,
  name: 'raft-removed-leader',
  node: RemovedLeaderCounts,
})
