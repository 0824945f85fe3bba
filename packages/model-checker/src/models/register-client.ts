import type { Host, NodeId } from '@quorate/protocol-api'
import { type Infer, natural, option, text, union } from '@quorate/protocol-api'

/** The messages between a register's clients and servers. A response carries the id of its request. */
export const registerMessages = {
  put: { request: natural, value: text },
  get: { request: natural },
  putOk: { request: natural },
  /** The value is absent if the register was never written. */
  getOk: { request: natural, value: option(text) },
}
const RegisterMessage = union(registerMessages)
export type RegisterMessage = Infer<typeof RegisterMessage>

/** A client's state. */
export const clientFields = {
  /** The pending request. */
  awaiting: option(natural),
  /** The number of operations started, plus one once all are done. */
  operations: natural,
}

export const serversParameter = {
  what: 'how many of the nodes, the first ones, are servers; the others are clients',
  unit: 'servers',
  initial: 3,
  minimum: 1,
  maximum: 9,
}

/** The client's side of a register node. */
export interface RegisterClient {
  readonly host: Host<RegisterMessage, unknown, never>
  readonly parameters: { readonly servers: number }
  awaiting: number | undefined
  operations: number
}

/** Whether the node is a client. Clients are numbered after the servers. */
export function isClient({
  host,
  parameters,
}: Pick<RegisterClient, 'host' | 'parameters'>): boolean {
  return host.self >= parameters.servers
}

/** The servers other than this one. */
export function otherServers({
  host,
  parameters,
}: Pick<RegisterClient, 'host' | 'parameters'>): NodeId[] {
  return host.peers.filter((peer) => peer < parameters.servers)
}

/** The client's first operation: a put of a value that is unique to it. */
export function beginPut(client: RegisterClient): void {
  const { self } = client.host
  const { servers } = client.parameters
  const value = String.fromCharCode('A'.charCodeAt(0) + self - servers)
  client.awaiting = self
  client.operations = 1
  client.host.send(self % servers, { kind: 'put', request: self, value })
}

/** Once its put returns, the client gets from another server, and is then done. */
export function receiveAnswer(client: RegisterClient, message: RegisterMessage): void {
  if (message.request !== client.awaiting) return
  if (message.kind === 'putOk') {
    const { self } = client.host
    const request = (client.operations + 1) * self
    const server = (self + client.operations) % client.parameters.servers
    client.awaiting = request
    client.operations += 1
    client.host.send(server, { kind: 'get', request })
  } else if (message.kind === 'getOk') {
    client.awaiting = undefined
    client.operations += 1
  }
}
