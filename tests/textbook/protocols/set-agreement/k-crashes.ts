// No asynchronous algorithm for k-set agreement tolerates k crashes (Borowsky and Gafni, Herlihy and Shavit, and Saks
// and Zaharoglou, all 1993). If each node may miss k inputs, any of the k + 1 least inputs can be decided.
import { defineProtocol } from 'quorate'
import { declaration, k, n, SetAgreement } from './set-agreement.ts'

class KCrashes extends SetAgreement {
  override f() {
    return k
  }
}

export default defineProtocol({
  ...declaration,
  name: 'set-agreement-k-crashes',
  node: KCrashes,
  roles: { process: { count: n, crashes: 'stop', maxFaulty: k } },
})
