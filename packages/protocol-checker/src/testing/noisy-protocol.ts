import {
  bytes,
  durable,
  type Infer,
  machine,
  natural,
  option,
  type Protocol,
  union,
} from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'

const Message = union({ ask: { value: bytes }, chosen: { value: bytes }, noise: { bit: natural } })
const Command = union({ propose: { value: bytes } })
const Record = union({ chosen: { value: bytes } })

export interface Noise {
  /** The needless messages that node 1 sends to each node when it starts. Each doubles the number of states. */
  readonly atStart?: number
  /** The same for a node whose timer fires. */
  readonly atTimeout?: number
  /** Whether node 0 ignores a proposal. */
  readonly ignores?: (value: string) => boolean
}

/** Node 0 chooses the first value that it receives. The size of the protocol's worlds depends on the noise. */
export function noisyProtocol(
  name: string,
  { atStart = 0, atTimeout = 0, ignores }: Noise,
  more: Pick<Protocol, 'goals'> = {},
) {
  class Noisy extends machine({
    state: { chosen: durable(option(bytes)), heard: natural },
    message: Message,
    record: Record,
    command: Command,
    timers: ['noise'],
    parameters: {},
  }) {
    start() {
      if (atTimeout > 0) this.host.setTimer('noise', 1_000_000)
      if (this.host.self === 1) this.sendNoise(atStart)
    }

    timeout() {
      this.sendNoise(atTimeout)
    }

    sendNoise(count: number) {
      for (const node of this.host.nodes)
        for (let bit = 0; bit < count; bit += 1) this.host.send(node, { kind: 'noise', bit })
    }

    propose({ value }: Infer<typeof Command>) {
      this.host.send(0, { kind: 'ask', value })
    }

    receive(from: number, message: Infer<typeof Message>) {
      if (message.kind === 'noise') this.heard |= 1 << message.bit
      else if (message.kind === 'chosen') this.learn(message.value)
      else if (!ignores?.(new TextDecoder().decode(message.value))) {
        this.learn(message.value)
        this.host.send(from, { kind: 'chosen', value: this.chosen ?? message.value })
      }
    }

    learn(value: Uint8Array) {
      if (this.chosen) return
      this.record({ kind: 'chosen', value })
      this.host.output({ kind: 'decided', value })
    }

    apply({ value }: Infer<typeof Record>) {
      this.chosen = value
    }
  }
  return defineProtocol({ name, family: 'crash', shape: 'decision', node: Noisy, ...more })
}
