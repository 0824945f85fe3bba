import {
  bool,
  defineProtocol,
  encode,
  type Infer,
  machine,
  natural,
  type Protocol,
  type ProtocolDeclaration,
  type RequestId,
  union,
} from 'quorate'

export type CounterBug =
  | 'none'
  | 'counts twice'
  | 'announces zero'
  | 'announces early'
  | 'never announces'
  | 'never greets'
  | 'returns zero'
  | 'reads throw'
  | 'refuses all'

export const delayMicros = 100_000

const Command = union({ increment: {}, read: {} })
const Message = union({ greeting: {}, count: { count: natural } })

/** Node 0 counts. A while after an increment, it announces the count, and the other nodes copy it. */
class Counter extends machine({
  state: { count: natural, isGreeted: bool, isAnnouncing: bool },
  message: Message,
  record: union({}),
  command: Command,
  timers: ['announce'],
  parameters: {},
}) {
  has(_bug: CounterBug) {
    return false
  }

  start() {
    if (!this.has('never greets')) this.broadcast({ kind: 'greeting' })
  }

  propose({ kind }: Infer<typeof Command>, request: RequestId) {
    if (this.host.self !== 0 || this.has('refuses all'))
      return this.host.reply(request, { kind: 'refused', reason: 'not the counter', leader: 0 })
    if (kind === 'increment') this.increment()
    else if (this.has('reads throw')) throw new Error('reads are not implemented')
    const result = encode(natural, this.has('returns zero') ? 0 : this.count)
    this.host.reply(request, { kind: 'done', result })
  }

  increment() {
    this.count += this.has('counts twice') ? 2 : 1
    if (this.isAnnouncing || this.has('never announces')) return
    this.isAnnouncing = true
    this.host.setTimer('announce', this.has('announces early') ? delayMicros / 2 : delayMicros)
  }

  timeout() {
    this.isAnnouncing = false
    const value = this.has('announces zero') ? 0 : this.count
    this.host.output({ kind: 'custom', name: 'announced', value })
    this.broadcast({ kind: 'count', count: this.count })
  }

  receive(_from: number, message: Infer<typeof Message>) {
    if (message.kind === 'greeting') this.isGreeted = true
    else this.count = Math.max(this.count, message.count)
  }

  apply() {}
}

/** The members of a declaration that say what the counter promises. */
export type CounterSpecification = Pick<
  ProtocolDeclaration<Counter>,
  'commands' | 'nextCommand' | 'model' | 'monitors' | 'goals'
>

let declared = 0

export function specifiedCounter(specification: CounterSpecification, bug: CounterBug): Protocol {
  class WithBug extends Counter {
    override has(one: CounterBug) {
      return one === bug
    }
  }
  declared += 1
  return defineProtocol({
    name: `counter-${declared}`,
    family: 'crash',
    shape: 'none',
    node: WithBug,
    result: natural,
    ...specification,
  })
}
