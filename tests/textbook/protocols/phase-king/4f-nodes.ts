// With n = 4f, the correct nodes alone cannot form a majority of more than n/2 + f. So a Byzantine king can split them
// again after they have agreed.
import { defineProtocol } from 'quorate'
import { declaration, f } from './phase-king.ts'

export default defineProtocol({
  ...declaration,
  name: 'phase-king-4f-nodes',
  roles: { process: { count: 4 * f, crashes: 'stop', maxFaulty: f } },
})
