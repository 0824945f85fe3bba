// Eager reliable broadcast is not uniform (Cachin, Guerraoui and Rodrigues, section 3.4). A node can deliver the message,
// and crash before any other node has it.
import { defineProtocol } from 'quorate'
import { declaration, uniformAgreement } from './eager.ts'

export default defineProtocol({
  ...declaration,
  name: 'eager-broadcast-as-uniform',
  goals: [uniformAgreement],
})
