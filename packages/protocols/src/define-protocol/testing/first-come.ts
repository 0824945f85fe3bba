import {
  bytes,
  durable,
  type Infer,
  machine,
  option,
  type RequestId,
  requestId,
  union,
} from '@quorate/protocol-api'

const Message = union({ ask: { value: bytes }, chosen: { value: bytes } })
const Command = union({ propose: { value: bytes } })
const Record = union({ chosen: { value: bytes } })

/** Node 0 chooses the first value that it receives, and all other nodes forward their proposals to it. */
export class FirstCome extends machine({
  state: {
    chosen: durable(option(bytes)),
    client: option(requestId),
  },
  message: Message,
  record: Record,
  command: Command,
  timers: [],
  parameters: {},
}) {
  start(): void {
    this.decide()
  }

  propose({ value }: Infer<typeof Command>, request: RequestId): void {
    this.client = request
    if (this.host.self === 0) this.choose(value)
    else this.host.send(0, { kind: 'ask', value })
  }

  receive(from: number, { kind, value }: Infer<typeof Message>): void {
    this.choose(value)
    if (kind === 'ask') this.host.send(from, { kind: 'chosen', value: this.chosen ?? value })
  }

  choose(value: Uint8Array): void {
    if (this.chosen === undefined) this.remember(value)
    if (this.client && this.chosen) {
      this.host.reply(this.client, { kind: 'done', result: this.chosen })
    }
  }

  remember(value: Uint8Array): void {
    this.record({ kind: 'chosen', value })
  }

  apply({ value }: Infer<typeof Record>): void {
    this.chosen = value
  }

  override durable(): void {
    this.decide()
  }

  decide(): void {
    if (this.chosen) this.host.output({ kind: 'decided', value: this.chosen })
  }

  timeout(): void {}
}

/** A planted bug: it chooses again on every request. */
export class ChoosesAgain extends FirstCome {
  override choose(value: Uint8Array): void {
    this.remember(value)
    super.choose(value)
  }
}
