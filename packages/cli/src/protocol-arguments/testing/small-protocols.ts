/**
 * A small protocol of each shape, written with the public API alone. Node 0 leads for good, so they tolerate no
 * fault. `bug` names the property that a variant breaks; `idle` does nothing.
 */
import {
  bytes,
  defineProtocol,
  type Infer,
  list,
  machine,
  map,
  natural,
  oneOf,
  option,
  type Protocol,
  type RequestId,
  requestId,
  struct,
  text,
  union,
} from 'quorate'

const utf8 = (words: string) => new TextEncoder().encode(words)
const plain = { record: union({}), parameters: {} }

function decisionNode(bug: string) {
  const Message = union({ offer: { value: bytes }, decide: { value: bytes } })
  return class extends machine({
    ...plain,
    state: { value: option(bytes), decision: option(bytes) },
    message: Message,
    command: union({ propose: { value: bytes } }),
    timers: ['collect'],
  }) {
    start() {}
    apply() {}
    propose({ value }: { value: Uint8Array }, request: RequestId) {
      if (bug === 'idle') return
      if (this.decision) {
        const result = bug === 'replies match the decision' ? value : this.decision
        return this.host.reply(request, { kind: 'done', result })
      }
      if (bug === 'agreement') this.receive(0, { kind: 'decide', value })
      else this.host.send(0, { kind: 'offer', value })
    }
    receive(_from: number, { kind, value }: Infer<typeof Message>) {
      if (this.decision) return
      if (kind === 'decide') {
        this.decision = value
        this.host.output({ kind: 'decided', value })
        if (bug === 'integrity') this.host.output({ kind: 'decided', value })
      } else if (this.value === undefined) {
        this.value = value
        this.host.setTimer('collect', 100_000)
      } else if (bug === 'termination') this.host.cancelTimer('collect')
    }
    timeout() {
      const value = bug === 'validity' ? utf8('made up') : (this.value as Uint8Array)
      for (const node of this.host.nodes) this.host.send(node, { kind: 'decide', value })
    }
  }
}

const Entry = struct({ body: bytes, request: requestId })
const logSchema = {
  ...plain,
  state: { applied: natural, entries: map(natural, Entry), results: map(text, bytes) },
  message: union({ append: { index: natural, entry: Entry } }),
  command: union({ write: { body: bytes }, read: { body: bytes } }),
  timers: [],
}

function logNode(bug: string) {
  return class extends machine(logSchema) {
    start() {}
    apply() {}
    timeout() {}
    propose({ kind, body }: Infer<typeof logSchema.command>, request: RequestId) {
      const { host } = this
      const done = (result: Uint8Array) => host.reply(request, { kind: 'done', result })
      if (bug === 'idle' || (bug === 'progress' && this.applied > 0)) return
      if (bug === 'stops late' && this.applied >= 50) return
      if (bug === 'ignores one request' && request.client === 0 && request.sequence === 3) return
      if (kind === 'read' && (host.self === 0 || bug === 'linearizability'))
        return done(host.application.query(body))
      if (host.self !== 0)
        return host.reply(request, { kind: 'refused', reason: 'not the leader', leader: 0 })
      const key = `${request.client} ${request.sequence}`
      if (!this.results.has(key)) this.append({ body, request })
      if (bug === 'exactly once') this.append({ body, request })
      if (bug === 'validity') this.append({ body, request: { ...request, sequence: 1_000 } })
      done(bug === 'wrong result' ? utf8('other') : (this.results.get(key) as Uint8Array))
    }
    append(entry: Infer<typeof Entry>) {
      const message = { kind: 'append', index: this.applied + 1, entry } as const
      if (bug !== 'linearizability') this.broadcast(message)
      this.receive(0, message)
    }
    receive(_from: number, message: Infer<typeof logSchema.message>) {
      const { host } = this
      if (bug === 'replicas catch up' && host.self !== 0 && this.applied > 0) return
      this.entries.set(message.index, message.entry)
      while (this.entries.has(this.applied + 1)) {
        const { body: command, request } = this.entries.get(++this.applied) as Infer<typeof Entry>
        this.results.set(`${request.client} ${request.sequence}`, host.application.apply(command))
        const index = (bug === 'prefix order' ? 2 : 1) * this.applied - (bug === 'from 0' ? 1 : 0)
        const term = bug === 'state-machine safety' ? host.self : 0
        const entry =
          bug === 'other no-ops'
            ? { command: utf8(`${host.self}`), request: undefined }
            : { command, request }
        if (bug === 'no outputs') continue
        host.output({ kind: 'committed', index, term, ...entry, applied: true })
        if (bug === 'old snapshot') host.output({ kind: 'restored', index: index - 1, term })
      }
    }
  }
}

const chainSchema = {
  ...plain,
  state: { height: natural, arrived: map(natural, text), waiting: list(requestId) },
  message: union({ block: { height: natural, id: text }, forward: { request: requestId } }),
  command: union({ submit: { transaction: bytes, awaits: oneOf('included', 'final') } }),
  timers: ['slot'],
}

function chainNode(bug: string, mines: boolean) {
  return class extends machine(chainSchema) {
    start() {
      if (this.host.self !== 0 || bug === 'idle') return
      if (mines) this.host.mine(1)
      else this.host.setTimer('slot', 1_000_000)
    }
    apply() {}
    override template() {
      return new Uint8Array(80).fill(this.height)
    }
    override mined() {
      this.timeout()
    }
    timeout() {
      if (bug === 'chain growth' && this.height > 0) return
      const block = { kind: 'block', height: this.height + 1, id: `b${this.height + 1}` } as const
      this.host.output({ kind: 'mined', block: block.id, height: block.height })
      this.receive(0, block)
      if (bug !== 'convergence') this.broadcast(block)
      for (const request of this.waiting.splice(0))
        this.host.reply(request, {
          kind: 'done',
          result: utf8(bug === 'made-up block' && this.height > 9 ? 'x' : block.id),
        })
      this.start()
    }
    propose(_command: unknown, request: RequestId) {
      if (this.host.self !== 0) return this.host.send(0, { kind: 'forward', request })
      if (bug === 'idle' || (bug === 'progress' && this.height > 0)) return
      if (bug === 'receipts are valid' && this.height > 0)
        this.host.reply(request, { kind: 'done', result: utf8('b1') })
      else this.waiting.push(request)
    }
    receive(_from: number, message: Infer<typeof chainSchema.message>) {
      const { host } = this
      if (message.kind === 'forward') return this.propose(undefined, message.request)
      this.arrived.set(
        message.height,
        bug === 'finalised blocks agree' ? `${message.id}.${host.self}` : message.id,
      )
      while (this.arrived.has(this.height + 1)) {
        const height = ++this.height
        const tip = this.arrived.get(height) as string
        this.arrived.delete(height)
        host.output({
          kind: 'adopted',
          tip,
          height,
          disconnected: 0,
          connected: [bug === 'wrong tip' ? 'x' : tip],
        })
        host.output({ kind: 'finalised', block: tip, height })
        if (bug === 'the head extends the finalised block')
          host.output({ kind: 'adopted', tip: 'x', height, disconnected: 1, connected: ['x'] })
      }
    }
  }
}

/** The declaration has only what the protocol needs in order to run. */
export function smallProtocol(
  family: Protocol['family'],
  shape: Protocol['shape'],
  bug = '',
  more: Partial<Protocol> = {},
) {
  const mines = family === 'proof-of-work'
  const node =
    shape === 'chain' ? chainNode(bug, mines) : shape === 'log' ? logNode(bug) : decisionNode(bug)
  return defineProtocol({
    name: 'small',
    family,
    shape,
    node: node as unknown as Protocol['node'],
    ...(shape === 'chain' && {
      requests: { submit: (transaction, awaits) => ({ kind: 'submit', transaction, awaits }) },
    }),
    ...(mines && { expectedHashes: () => 1, initialHashesPerSecond: () => 2 }),
    ...more,
  })
}
