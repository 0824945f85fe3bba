// Byzantine reliable broadcast is impossible with n = 3f (Bracha and Toueg 1985). Two quorums may then have only a
// Byzantine node in common.
import { defineProtocol } from 'quorate'
import { declaration, f } from './bracha.ts'

export default defineProtocol({
  ...declaration,
  name: 'bracha-3f-nodes',
  roles: { process: { count: 3 * f, crashes: 'stop', maxFaulty: f } },
})
