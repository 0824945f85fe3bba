import {
  bytes,
  type Infer,
  machine,
  type NodeId,
  natural,
  type RequestId,
  requestId,
  union,
} from '@quorate/protocol-api'

const Message = union({
  copy: { index: natural, request: requestId, body: bytes },
})
const Command = union({ write: { body: bytes }, read: { body: bytes } })

/** Node 0 orders all writes, sends them to the others, and serves all reads. It tolerates no crash. */
export class PrimaryCopy extends machine({
  state: { applied: natural },
  message: Message,
  record: union({}),
  command: Command,
  timers: [],
  parameters: {},
}) {
  start(): void {}

  propose({ kind, body }: Infer<typeof Command>, request: RequestId): void {
    if (kind === 'read' && this.mayRead()) {
      this.host.reply(request, { kind: 'done', result: this.read(request, body) })
    } else if (this.host.self === 0) {
      this.host.reply(request, { kind: 'done', result: this.order(request, body) })
    } else this.host.reply(request, { kind: 'refused', reason: 'not the leader', leader: 0 })
  }

  mayRead(): boolean {
    return this.host.self === 0
  }

  read(_request: RequestId, body: Uint8Array): Uint8Array {
    return this.host.application.query(body)
  }

  order(request: RequestId, body: Uint8Array): Uint8Array {
    const index = this.applied + 1
    for (const peer of this.host.peers) this.host.send(peer, { kind: 'copy', index, request, body })
    return this.execute(request, body)
  }

  receive(_from: NodeId, { index, request, body }: Infer<typeof Message>): void {
    if (index === this.applied + 1) this.execute(request, body)
  }

  execute(request: RequestId, command: Uint8Array): Uint8Array {
    this.applied += 1
    this.host.output({
      kind: 'committed',
      index: this.applied,
      term: 0,
      command,
      request,
      applied: true,
    })
    return this.host.application.apply(command)
  }

  apply(): void {}
  timeout(): void {}
}
