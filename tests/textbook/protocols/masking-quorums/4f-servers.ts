// With n = 4f, two quorums may have only f correct servers in common. The Byzantine servers and the servers that the
// write has not reached can then vouch for an old value.
import { defineProtocol } from 'quorate'
import { declaration, f, rolesFor } from './masking-quorums.ts'

export default defineProtocol({
  ...declaration,
  name: 'masking-quorums-4f-servers',
  roles: rolesFor(4 * f),
})
