import type { NodeSummary, Presentation, Protocol } from '@quorate/protocol-api'
import type { Type, View } from '@quorate/protocol-api/contract/schema/type'
import { messageWords } from '@quorate/reports/diagram/value-words'
import { nameInWords } from './name-in-words.ts'

/** The presentation of a protocol that declares none: it shows each node's role, and each message in full. */
export function defaultPresentation(protocol: Protocol): Presentation {
  const { leader, node } = protocol
  const messages = node.schema.message as unknown as Type<unknown>
  return {
    summary: (node): NodeSummary => {
      const role = protocol.roleOf(node)
      return { status: role === leader ? 'leader' : 'follower', role: nameInWords(role) }
    },
    message: (message) => ({ kind: 'data', text: messageText(messages.view(message)) }),
    caption: (nodes) => ({ title: protocol.narrate(nodes), reason: '' }),
  }
}

/** A message or a command that no presentation describes: `vote, term 1, granted`. */
export function messageText(view: View): string {
  const { label, detail } = messageWords(view)
  return detail === '' ? label : `${label}, ${detail}`
}
