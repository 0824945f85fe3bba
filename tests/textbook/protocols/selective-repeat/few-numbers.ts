// With 2w − 1 sequence numbers, the receiver's new window overlaps its old window. The receiver then takes an item that
// is sent again for a new item.
import { defineProtocol } from 'quorate'
import { declaration, SelectiveRepeat, w } from './selective-repeat.ts'

class FewNumbers extends SelectiveRepeat {
  override sequenceNumbers() {
    return 2 * w - 1
  }
}

export default defineProtocol({
  ...declaration,
  name: 'selective-repeat-few-numbers',
  node: FewNumbers,
})
