// After a wait of 1.9Δ, a process can pass its check while the write of another process is still on its way. The other
// process then passes its check too.
import { defineProtocol } from 'quorate'
import { declaration, Fischer } from './fischer.ts'

class ShortWait extends Fischer {
  override delaysBeforeCheck() {
    return 1.9
  }
}

export default defineProtocol({ ...declaration, name: 'fischer-short-wait', node: ShortWait })
