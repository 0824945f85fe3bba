// "Viewstamped Replication Revisited" (Liskov and Cowling 2012) for one operation: the normal case
// (4.1), view changes (4.2) and diskless recovery (4.3). It tolerates crashes of a minority. The
// disk holds only the nonce counter that section 4.3 allows.
//
// Bug (Michael et al. 2017, "Recovering Shared Objects Without Stable Storage"): a replica that
// crashes during a view change can recover into the view that it promised to leave. This breaks
// agreement. With fixed=1, a replica also writes its view number to disk, as in the VR of 1988.
//
// The bug needs 3 nodes.
import {
  bool,
  bytes,
  defineProtocol,
  durable,
  type Infer,
  machine,
  natural,
  nodeSet,
  oneOf,
  option,
  perNode,
  type RequestId,
  requestId,
  struct,
  union,
} from 'quorate'

const logFields = { op: option(bytes), lastNormal: natural }
const Message = union({
  request: { op: bytes },
  prepare: { view: natural, op: bytes },
  prepareOk: { view: natural },
  commit: { op: bytes },
  startViewChange: { view: natural },
  doViewChange: { view: natural, ...logFields },
  startView: { view: natural, op: option(bytes) },
  recovery: { nonce: natural },
  recoveryResponse: { view: natural, nonce: natural, op: option(bytes) },
})
const Record = union({ boot: {}, view: { view: natural } })
const Command = union({ propose: { value: bytes } })
type Message = Infer<typeof Message>
type MessageOf<Kind> = Extract<Message, { kind: Kind }>

export class VR extends machine({
  state: {
    boots: durable(natural),
    savedView: durable(natural),
    status: oneOf('normal', 'viewChange', 'recovering'),
    view: natural,
    ...logFields,
    oks: nodeSet,
    starts: nodeSet,
    sentDo: bool,
    dos: perNode(struct(logFields)),
    responses: perNode(struct({ view: natural, op: option(bytes) })),
    wanted: option(bytes),
    client: option(requestId),
    decided: option(bytes),
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['suspect', 'retry'],
  parameters: {
    fixed: {
      what: 'keep the view number on disk',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
    },
  },
}) {
  start() {
    this.record({ kind: 'boot' })
    if (this.boots === 1) return this.setSuspectTimer()
    this.status = 'recovering'
    this.requestRecovery()
  }

  propose({ value }: Infer<typeof Command>, request: RequestId) {
    this.client = request
    this.wanted ??= value
    if (this.decided) this.decide(this.decided)
    else if (this.status === 'normal') this.sendTo(this.primary(), { kind: 'request', op: value })
  }

  timeout(timer: 'suspect' | 'retry') {
    if (timer === 'suspect') this.changeView(this.view + 1)
    else this.requestRecovery()
  }

  receive(from: number, message: Message) {
    if (message.kind === 'commit') return this.decide(message.op)
    if (this.status === 'recovering') {
      if (message.kind === 'recoveryResponse') this.onRecoveryResponse(from, message)
      return
    }
    switch (message.kind) {
      case 'request':
        return this.onRequest(message.op)
      case 'prepare':
        return this.onPrepare(from, message)
      case 'prepareOk':
        return this.onPrepareOk(from, message.view)
      case 'startViewChange':
      case 'doViewChange':
        return this.onViewChange(from, message)
      case 'startView':
        return this.onStartView(message)
      case 'recovery':
        return this.onRecovery(from, message.nonce)
    }
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'boot') this.boots++
    else this.savedView = record.view
  }

  onRequest(op: Uint8Array) {
    if (this.status !== 'normal' || this.primary() !== this.host.self || this.op) return
    this.op = op
    this.broadcast({ kind: 'prepare', view: this.view, op })
  }

  onPrepare(from: number, { view, op }: MessageOf<'prepare'>) {
    if (this.status !== 'normal' || view !== this.view || this.op) return
    this.op = op
    this.sendTo(from, { kind: 'prepareOk', view })
  }

  onPrepareOk(from: number, view: number) {
    if (this.status !== 'normal' || view !== this.view || !this.op) return
    if (from === this.host.self || this.oks.size >= this.f()) return
    this.oks.add(from)
    if (this.oks.size < this.f()) return
    this.broadcast({ kind: 'commit', op: this.op })
    this.decide(this.op)
  }

  decide(op: Uint8Array) {
    if (!this.decided) this.host.output({ kind: 'decided', value: op })
    this.decided ??= op
    this.host.cancelTimer('suspect')
    if (this.client) this.host.reply(this.client, { kind: 'done', result: this.decided })
    this.client = undefined
  }

  changeView(view: number) {
    this.setView(view)
    this.status = 'viewChange'
    this.broadcast({ kind: 'startViewChange', view })
  }

  onViewChange(from: number, message: MessageOf<'startViewChange' | 'doViewChange'>) {
    const { view } = message
    if (view > this.view) this.changeView(view)
    if (view !== this.view || this.status !== 'viewChange') return
    if (message.kind === 'doViewChange') {
      this.dos.set(from, { op: message.op, lastNormal: message.lastNormal })
    } else if (!this.sentDo && this.starts.add(from).size >= this.f()) {
      this.sentDo = true
      const { op, lastNormal } = this
      return this.sendTo(this.primary(), { kind: 'doViewChange', view, op, lastNormal })
    }
    if (this.dos.size <= this.f()) return
    const [latest] = [...this.dos.values()].sort(
      (a, b) => b.lastNormal - a.lastNormal || Number(!!b.op) - Number(!!a.op),
    )
    this.broadcast({ kind: 'startView', view, op: latest?.op })
    this.enterView(view, latest?.op)
  }

  onStartView({ view, op }: MessageOf<'startView'>) {
    if (view > this.view || (view === this.view && this.status !== 'normal'))
      this.enterView(view, op)
  }

  enterView(view: number, op: Uint8Array | undefined) {
    this.setView(view)
    this.status = 'normal'
    this.lastNormal = view
    this.op = op
    if (op) this.sendTo(this.primary(), { kind: 'prepareOk', view })
    else if (this.wanted) this.sendTo(this.primary(), { kind: 'request', op: this.wanted })
  }

  setView(view: number) {
    if (this.parameters.fixed && view > this.savedView) this.record({ kind: 'view', view })
    this.view = view
    this.oks.clear()
    this.starts.clear()
    this.dos.clear()
    this.sentDo = false
    this.setSuspectTimer()
  }

  requestRecovery() {
    this.broadcast({ kind: 'recovery', nonce: this.boots })
    this.host.setTimer('retry', 300_000)
  }

  onRecovery(from: number, nonce: number) {
    // A node that has decided starts no more view changes, so the recovery might never end.
    if (this.decided) this.sendTo(from, { kind: 'commit', op: this.decided })
    if (this.status !== 'normal') return
    const op = this.primary() === this.host.self ? this.op : undefined
    this.sendTo(from, { kind: 'recoveryResponse', view: this.view, nonce, op })
  }

  onRecoveryResponse(from: number, response: MessageOf<'recoveryResponse'>) {
    if (response.nonce !== this.boots) return
    this.responses.set(from, { view: response.view, op: response.op })
    const view = Math.max(...[...this.responses.values()].map((each) => each.view))
    const fromPrimary = this.responses.get(this.primary(view))
    if (this.responses.size <= this.f() || fromPrimary?.view !== view) return
    this.responses.clear()
    this.host.cancelTimer('retry')
    if (view >= this.savedView) return this.enterView(view, fromPrimary.op)
    this.op = fromPrimary.op
    this.lastNormal = view
    this.changeView(this.savedView)
  }

  setSuspectTimer() {
    if (!this.decided) this.host.setTimer('suspect', 300_000 * (1 + this.view))
  }

  f() {
    return Math.floor(this.host.nodes.length / 2)
  }

  primary(view = this.view) {
    return view % this.host.nodes.length
  }

  sendTo(node: number, message: Message) {
    if (node === this.host.self) this.receive(node, message)
    else this.host.send(node, message)
  }
}

export default defineProtocol({ name: 'vr', family: 'crash', shape: 'decision', node: VR })
