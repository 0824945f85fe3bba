import {
  bytes,
  defineProtocol,
  type Infer,
  machine,
  option,
  type RequestId,
  requestId,
  union,
} from 'quorate'

const Message = union({ ask: { value: bytes }, chosen: { value: bytes } })
const Command = union({ propose: { value: bytes } })

/** Node 0 chooses the first value that it hears of. The others ask it. */
export class FirstCome extends machine({
  // What a node knows, and what it forgets when it crashes.
  state: { chosen: option(bytes), client: option(requestId) },
  message: Message,
  record: union({}),
  command: Command,
  timers: [],
  parameters: {},
}) {
  start() {}

  /** A client asks this node to propose a value. */
  propose({ value }: Infer<typeof Command>, request: RequestId) {
    this.client = request
    if (this.host.self === 0) this.choose(value)
    else this.host.send(0, { kind: 'ask', value })
  }

  receive(from: number, { kind, value }: Infer<typeof Message>) {
    this.choose(value)
    if (kind === 'ask') this.host.send(from, { kind: 'chosen', value: this.chosen ?? value })
  }

  choose(value: Uint8Array) {
    if (this.chosen === undefined) {
      this.chosen = value
      this.host.output({ kind: 'decided', value })
    }
    if (this.client) this.host.reply(this.client, { kind: 'done', result: this.chosen })
  }

  apply() {}
  timeout() {}
}

export default defineProtocol({
  name: 'first-come',
  family: 'crash',
  shape: 'decision',
  node: FirstCome,
})
