import {
  encode,
  type Infer,
  list,
  machine,
  natural,
  type RequestId,
  requestId,
  union,
} from '@quorate/protocol-api'
import { defineProtocol, type ProtocolDeclaration } from '../define-protocol.ts'

const Command = union({ take: {}, giveBack: { ticket: natural } })

/** Node 0 hands out tickets with rising numbers. It does not detect retries, and it remembers every request. */
export class TicketOffice extends machine({
  state: { issued: natural, requests: list(requestId), returned: list(natural) },
  message: union({}),
  record: union({}),
  command: Command,
  timers: [],
  parameters: {},
}) {
  start() {}
  receive() {}
  timeout() {}
  apply() {}

  propose(command: Infer<typeof Command>, request: RequestId) {
    if (this.host.self !== 0)
      return this.host.reply(request, { kind: 'refused', reason: 'not the office', leader: 0 })
    this.requests.push(request)
    if (command.kind === 'giveBack') this.returned.push(command.ticket)
    const ticket = command.kind === 'take' ? ++this.issued : 0
    this.host.reply(request, { kind: 'done', result: encode(natural, ticket) })
  }
}

export type OfficeDeclaration = Partial<ProtocolDeclaration<TicketOffice>>

/** Clients take a ticket, and give it back. */
export const ticketSessions: OfficeDeclaration = {
  commands: [{ kind: 'take' }],
  nextCommand: ({ command, result }) =>
    command.kind === 'take' && result ? { kind: 'giveBack', ticket: result } : undefined,
  model: {
    initial: 0,
    step: (issued, { kind }) => (kind === 'take' ? [issued + 1, issued + 1] : [issued, 0]),
  },
}

export function ticketOffice(more: OfficeDeclaration = {}) {
  const declaration = { name: 'office', family: 'crash', shape: 'none', result: natural } as const
  return defineProtocol({ ...declaration, node: TicketOffice, ...more })
}

/** It refuses every request once it has issued three tickets, so its clients stall. */
export class SoldOutOffice extends TicketOffice {
  override propose(command: Infer<typeof Command>, request: RequestId) {
    if (this.issued < 3) return super.propose(command, request)
    this.host.reply(request, { kind: 'refused', reason: 'sold out', leader: undefined })
  }
}
