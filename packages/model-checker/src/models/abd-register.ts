import {
  bool,
  type Infer,
  machine,
  map,
  type NodeId,
  natural,
  nodeId,
  nodeSet,
  option,
  struct,
  text,
  union,
} from '@quorate/protocol-api'
import {
  beginPut,
  clientFields,
  isClient,
  otherServers,
  type RegisterMessage,
  receiveAnswer,
  registerMessages,
  serversParameter,
} from './register-client.ts'

/** A value with its version. No two values ever have the same version. */
const Version = struct({ sequence: natural, server: nodeId })
type Version = Infer<typeof Version>
const Versioned = struct({ version: Version, value: option(text) })

const AbdMessage = union({
  ...registerMessages,
  query: { request: natural },
  ackQuery: { request: natural, held: Versioned },
  record: { request: natural, held: Versioned },
  ackRecord: { request: natural },
})
type AbdMessage = Infer<typeof AbdMessage>
type Message<K extends AbdMessage['kind']> = Extract<AbdMessage, { kind: K }>

/** The query phase of a request: the server reads from a majority. */
const Query = struct({
  request: natural,
  requester: nodeId,
  /** The value to write; absent for a get. */
  write: option(text),
  responses: map(nodeId, Versioned),
})

/** The update phase: the server stores at a majority the value that was put, or that the get will return. */
const Recording = struct({
  request: natural,
  requester: nodeId,
  isGet: bool,
  value: option(text),
  acks: nodeSet,
})

/**
 * A linearizable register that tolerates the failure of a minority of servers: the multi-writer version of
 * Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995). It has the same
 * state space as the example `linearizable-register` of Jonathan Nadal's Stateright.
 */
export class AbdRegister extends machine({
  state: {
    /** The value and version that this server holds. */
    held: Versioned,
    /** The phase of the one request that this server is working on. */
    query: option(Query),
    recording: option(Recording),
    ...clientFields,
  },
  message: AbdMessage,
  record: union({}),
  command: union({}),
  timers: [],
  parameters: { servers: serversParameter },
}) {
  get majority(): number {
    return Math.floor(this.parameters.servers / 2) + 1
  }

  start(): void {
    if (isClient(this)) beginPut(this)
    else this.held = { version: { sequence: 0, server: this.host.self }, value: undefined }
  }

  receive(from: NodeId, message: AbdMessage): void {
    if (isClient(this)) receiveAnswer(this, message as RegisterMessage)
    else this.serve(from, message)
  }

  apply(_record: never): void {}

  timeout(_timer: never): void {}

  propose(_command: never): void {}

  serve(from: NodeId, message: AbdMessage): void {
    switch (message.kind) {
      case 'put':
        return this.begin(from, message.request, message.value)
      case 'get':
        return this.begin(from, message.request, undefined)
      case 'query':
        return this.host.send(from, {
          kind: 'ackQuery',
          request: message.request,
          held: { ...this.held },
        })
      case 'ackQuery':
        return this.onAckQuery(from, message)
      case 'record':
        this.adopt(message.held)
        return this.host.send(from, { kind: 'ackRecord', request: message.request })
      case 'ackRecord':
        return this.onAckRecord(from, message)
      case 'getOk':
      case 'putOk':
        return
    }
  }

  /** Starts a request. A busy server leaves it in flight. */
  begin(requester: NodeId, request: number, write: string | undefined): void {
    if (this.query || this.recording) return
    const responses = new Map([[this.host.self, this.held]])
    this.query = { request, requester, write, responses }
    this.broadcast({ kind: 'query', request })
  }

  onAckQuery(from: NodeId, { request, held }: Message<'ackQuery'>): void {
    const { query } = this
    if (query?.request !== request) return
    query.responses.set(from, held)
    if (query.responses.size === this.majority) this.beginRecording(query)
  }

  /** A write gets a higher version than any in the majority. A read writes the highest version back. */
  beginRecording({ request, requester, write, responses }: Infer<typeof Query>): void {
    const highest = [...responses.values()].reduce((one, other) =>
      compareVersions(other.version, one.version) > 0 ? other : one,
    )
    const isGet = write === undefined
    const held = isGet ? highest : { version: this.versionAbove(highest.version), value: write }
    this.query = undefined
    this.recording = {
      request,
      requester,
      isGet,
      value: held.value,
      acks: new Set([this.host.self]),
    }
    this.adopt(held)
    this.broadcast({ kind: 'record', request, held: { ...held } })
  }

  versionAbove({ sequence }: Readonly<Version>): Version {
    return { sequence: sequence + 1, server: this.host.self }
  }

  onAckRecord(from: NodeId, { request }: Message<'ackRecord'>): void {
    const { recording } = this
    if (recording?.request !== request) return
    recording.acks.add(from)
    if (recording.acks.size !== this.majority) return
    const { requester, isGet, value } = recording
    this.host.send(
      requester,
      isGet ? { kind: 'getOk', request, value } : { kind: 'putOk', request },
    )
    this.recording = undefined
  }

  /** Adopts a value that is newer than its own. */
  adopt({
    version,
    value,
  }: {
    readonly version: Readonly<Version>
    readonly value: string | undefined
  }): void {
    if (compareVersions(version, this.held.version) > 0) this.held = { version, value }
  }

  /** Sends to the other servers only. Clients get nothing but responses. */
  override broadcast(message: AbdMessage): void {
    for (const server of otherServers(this)) this.host.send(server, message)
  }
}

function compareVersions(left: Readonly<Version>, right: Readonly<Version>): number {
  return left.sequence - right.sequence || left.server - right.server
}
