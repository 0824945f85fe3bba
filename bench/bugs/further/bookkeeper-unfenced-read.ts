// Apache BookKeeper's ledger recovery, for the first entry of a log. The writer adds the entry to a
// ledger on three bookies, and needs two acknowledgements. Any other client can fence the ledger,
// read it, and close it in the metadata store. One bookie may stay down, and bookies may restart.
// The metadata store does not fail.
//
// The bug (issue 2614 and pull request 2616 of apache/bookkeeper, found by Jack Vanlightly with
// TLA+): only the first request of a recovery fences a bookie. A bookie that missed this request
// can report that it has no entry, and acknowledge the writer's entry afterwards. The ledger is
// then closed without an acknowledged entry. With fixed=1 a recovery read fences the bookie too.
// The bug needs 4 nodes: three bookies and the metadata store.
//
// In this model each bookie also plays a client, and bookie 0 plays the writer. A client closes the
// ledger by storing the first entry of the log in the metadata store: the entry that it has read,
// or else its own value. So it does not write the entry back to the bookies.

import {
  bool,
  bytes,
  defineProtocol,
  durable,
  type Infer,
  list,
  machine,
  membersOf,
  type NodeId,
  nodeSet,
  oneOf,
  option,
  type RequestId,
  requestId,
  roleOf,
  union,
} from 'quorate'

const Message = union({
  add: { value: bytes },
  added: {},
  fence: {},
  fenced: {},
  read: {},
  entry: { value: option(bytes) },
  close: { value: bytes },
  query: {},
  decided: { value: bytes },
})
const Record = union({ written: { value: bytes }, entry: { value: bytes }, fenced: {} })
const Command = union({ propose: { value: bytes } })
const writer = 0
// Two of three bookies are an ack quorum, and also enough to intersect every ack quorum.
const quorum = 2

export class BookKeeper extends machine({
  state: {
    // The bookie's state.
    entry: durable(option(bytes)),
    isFenced: durable(bool),
    // The writer's state. It adds only one value, even if it restarts.
    written: durable(option(bytes)),
    acknowledged: nodeSet,
    // The state of a recovery.
    phase: oneOf('idle', 'fence', 'read'),
    answered: nodeSet,
    input: option(bytes),
    clients: list(requestId),
    decision: option(bytes),
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['recovery'],
  parameters: {
    fixed: {
      what: 'let a recovery read fence the bookie',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
    },
  },
}) {
  start() {
    this.restartTimer()
  }

  propose({ value }: Infer<typeof Command>, request: RequestId) {
    this.input ??= value
    this.clients.push(request)
    if (this.decision) return this.answer(this.decision)
    if (this.host.self !== writer || this.written) return
    this.record({ kind: 'written', value })
    this.sendToBookies({ kind: 'add', value })
  }

  /** Starts a recovery, or repeats its current request. */
  timeout() {
    this.restartTimer()
    if (roleOf(this.host) === 'metadata') return this.sendToBookies({ kind: 'query' })
    if (this.phase === 'idle') this.phase = 'fence'
    this.sendToMetadata({ kind: 'query' })
    this.sendToBookies({ kind: this.phase })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (this.decision) {
      if (
        message.kind === 'query' ||
        message.kind === 'close' ||
        message.kind === 'fence' ||
        message.kind === 'read'
      )
        this.host.send(from, { kind: 'decided', value: this.decision })
    } else if (message.kind === 'add') this.onAdd(from, message.value)
    else if (message.kind === 'added') this.onAdded(from)
    else if (message.kind === 'fence') this.onFence(from)
    else if (message.kind === 'fenced') this.onFenced(from)
    else if (message.kind === 'read') this.onRead(from)
    else if (message.kind === 'entry') this.onEntry(from, message.value)
    else if (message.kind === 'close') this.announce(message.value)
    else if (message.kind === 'decided') this.decide(message.value)
  }

  onAdd(from: NodeId, value: Uint8Array) {
    if (this.isFenced) return
    if (!this.entry) this.record({ kind: 'entry', value })
    this.host.send(from, { kind: 'added' })
  }

  onAdded(from: NodeId) {
    if (this.acknowledged.add(from).size >= quorum && this.written) this.announce(this.written)
  }

  onFence(from: NodeId) {
    this.fence()
    this.host.send(from, { kind: 'fenced' })
  }

  onFenced(from: NodeId) {
    if (this.phase !== 'fence' || this.answered.add(from).size < quorum) return
    this.phase = 'read'
    this.answered.clear()
    this.sendToBookies({ kind: 'read' })
  }

  onRead(from: NodeId) {
    if (this.parameters.fixed) this.fence()
    this.host.send(from, { kind: 'entry', value: this.entry })
  }

  onEntry(from: NodeId, value: Uint8Array | undefined) {
    if (this.phase !== 'read') return
    if (value) this.sendToMetadata({ kind: 'close', value })
    else if (this.answered.add(from).size >= quorum && this.input)
      this.sendToMetadata({ kind: 'close', value: this.input })
  }

  fence() {
    if (!this.isFenced) this.record({ kind: 'fenced' })
  }

  announce(value: Uint8Array) {
    this.broadcast({ kind: 'decided', value })
    this.decide(value)
  }

  decide(value: Uint8Array) {
    this.decision = value
    this.host.cancelTimer('recovery')
    this.host.output({ kind: 'decided', value })
    this.answer(value)
  }

  answer(result: Uint8Array) {
    for (const client of this.clients) this.host.reply(client, { kind: 'done', result })
    this.clients = []
  }

  sendToBookies(message: Infer<typeof Message>) {
    for (const bookie of membersOf(this.host, 'bookie')) this.host.send(bookie, message)
  }

  sendToMetadata(message: Infer<typeof Message>) {
    for (const store of membersOf(this.host, 'metadata')) this.host.send(store, message)
  }

  restartTimer() {
    this.host.setTimer('recovery', Math.floor(1_000_000 * (1 + this.host.random())))
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'written') this.written = record.value
    else if (record.kind === 'entry') this.entry = record.value
    else this.isFenced = true
  }
}

export default defineProtocol({
  name: 'bookkeeper-unfenced-read',
  family: 'crash',
  shape: 'decision',
  node: BookKeeper,
  roles: {
    bookie: { count: 3, maxFaulty: 1, commands: ['propose'] },
    metadata: { crashes: 'never' },
  },
})
