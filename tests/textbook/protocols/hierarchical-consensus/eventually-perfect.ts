// Under partial synchrony, a timeout is only an eventually perfect failure detector. A node can then take its turn while
// the decision of a correct node is still on its way.
import { defineProtocol } from 'quorate'
import { declaration } from './hierarchical-consensus.ts'

export default defineProtocol({
  ...declaration,
  name: 'hierarchical-consensus-eventually-perfect',
  synchrony: 'partially synchronous',
})
