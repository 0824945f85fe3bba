// Hierarchical consensus is not uniform (Cachin, Guerraoui and Rodrigues, section 5.2). A node can decide, and crash
// before the next node has heard of the decision.
import { defineProtocol } from 'quorate'
import { sameDecision } from '../decisions.ts'
import { declaration } from './hierarchical-consensus.ts'

export default defineProtocol({
  ...declaration,
  name: 'hierarchical-consensus-as-uniform',
  monitors: [sameDecision],
})
