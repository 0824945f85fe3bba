// With n ≥ f + 2 nodes, no algorithm reaches agreement in f rounds (Lynch, section 6.7). A node can crash when it has
// sent the least value to only some of its peers.
import { defineProtocol } from 'quorate'
import { declaration, FloodSet, f } from './flood-set.ts'

class FRounds extends FloodSet {
  override rounds() {
    return f
  }
}

export default defineProtocol({ ...declaration, name: 'flood-set-f-rounds', node: FRounds })
