// With n = 3t, the correct nodes may split into two groups of t. If the faulty nodes are silent, no value is ever echoed.
import { defineProtocol } from 'quorate'
import { declaration, t } from './binary-value-broadcast.ts'

export default defineProtocol({
  ...declaration,
  name: 'binary-value-broadcast-3t-nodes',
  roles: { process: { count: 3 * t, crashes: 'stop', maxFaulty: t } },
})
