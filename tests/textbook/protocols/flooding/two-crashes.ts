// Two crashes can disconnect a ring. No algorithm then gets a message from one correct node to the other.
import { defineProtocol } from 'quorate'
import { declaration, n } from './flooding.ts'

export default defineProtocol({
  ...declaration,
  name: 'ring-flooding-two-crashes',
  roles: { process: { count: n, crashes: 'stop', maxFaulty: 2 } },
})
