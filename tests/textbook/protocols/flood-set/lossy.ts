// The coordinated attack problem (Gray 1978; Lynch, section 5.1): if channels may lose any message, no number of rounds
// is enough for agreement.
import { defineProtocol } from 'quorate'
import { declaration } from './flood-set.ts'

export default defineProtocol({ ...declaration, name: 'flood-set-lossy', channels: 'lossy' })
