// Signatures remove the bound n > 3f: in three rounds, four nodes tolerate two Byzantine nodes.
import { defineProtocol } from 'quorate'
import { declaration, rolesFor } from './dolev-strong.ts'

export default defineProtocol({
  ...declaration,
  name: 'dolev-strong-two-faults',
  roles: rolesFor(2),
})
