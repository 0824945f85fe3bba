// Two rounds are too few for two Byzantine nodes. Both sign a value, and show it to one correct node in the last round.
import { defineProtocol } from 'quorate'
import { declaration, rolesFor } from './dolev-strong.ts'
import { FRounds } from './f-rounds.ts'

export default defineProtocol({
  ...declaration,
  name: 'dolev-strong-two-faults-f-rounds',
  node: FRounds,
  roles: rolesFor(2),
})
