// A fair-loss channel may lose any finite number of copies, so a sender that stops after ten attempts may never get its
// item through.
import { defineProtocol } from 'quorate'
import { AlternatingBit, declaration } from './alternating-bit.ts'

const maxAttempts = 10

class GivesUp extends AlternatingBit {
  override sendItem() {
    if (this.attempts++ !== maxAttempts) super.sendItem()
  }
}

export default defineProtocol({ ...declaration, name: 'alternating-bit-gives-up', node: GivesUp })
