// Three generals cannot tolerate a traitor (Lamport, Shostak and Pease 1982, section 2). A lieutenant that hears two
// different orders cannot tell which of the other generals is the traitor.
import { defineProtocol } from 'quorate'
import { declaration } from './oral-messages.ts'

export default defineProtocol({
  ...declaration,
  name: 'oral-messages-three-generals',
  roles: { general: { count: 3, crashes: 'stop', maxFaulty: 1 } },
})
