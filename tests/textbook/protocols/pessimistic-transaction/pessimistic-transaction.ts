// A pessimistic transaction on two keys, in TiKV's variant of Percolator (Peng and Dabek 2010). The transaction locks
// both keys, prewrites both, and commits the primary key. If the lock on the secondary key expires, the state of the
// primary key decides the outcome.
//
// Model: messages may be delayed, lost, duplicated and reordered. Nodes do not crash.
// Theorem: the transaction is atomic, provided that the primary key keeps its rollback record.
import {
  bool,
  defineProtocol,
  type Infer,
  machine,
  type NodeId,
  natural,
  nodeSet,
  oneOf,
  type ProtocolDeclaration,
  type RequestId,
  union,
} from 'quorate'
import { done } from '../outcomes.ts'

const Message = union({
  advance: { phase: natural },
  advanced: { phase: natural },
  checkStatus: {},
  rollBack: {},
})
// `abortedWrite` is a later transaction that is rolled back on the primary key.
const Command = union({ begin: {}, abortedWrite: {} })

const primary = 1
const secondary = 2

/** The state of a key after each phase. */
const keyAfter = ['free', 'locked', 'prewritten', 'committed'] as const
const commitPhase = 3

export class PessimisticTransaction extends machine({
  state: {
    // The transaction.
    phase: natural,
    acks: nodeSet,
    // A key. A later rollback record replaces this transaction's record, unless that record is protected.
    key: oneOf(...keyAfter, 'rolledBack'),
    isProtected: bool,
  },
  message: Message,
  record: union({}),
  command: Command,
  timers: ['resend', 'ttl'],
  parameters: {},
}) {
  propose({ kind }: Infer<typeof Command>, request: RequestId) {
    if (kind === 'begin' && this.phase === 0) this.beginNextPhase()
    if (kind === 'abortedWrite' && this.key === 'rolledBack' && !this.isProtected) this.key = 'free'
    this.host.reply(request, done)
  }

  beginNextPhase() {
    this.phase += 1
    this.acks.clear()
    this.sendPhase()
  }

  sendPhase() {
    const { phase } = this
    const keys = phase === commitPhase ? [primary] : [primary, secondary]
    for (const key of keys) if (!this.acks.has(key)) this.host.send(key, { kind: 'advance', phase })
    if (phase < commitPhase) this.host.setTimer('resend', 500_000)
  }

  timeout(timer: 'resend' | 'ttl') {
    if (timer === 'resend') this.sendPhase()
    else this.host.send(primary, { kind: 'checkStatus' })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    switch (message.kind) {
      case 'advance':
        return this.advanceKey(from, message.phase)
      case 'advanced':
        if (message.phase === this.phase && this.acks.add(from).size === 2) this.beginNextPhase()
        return
      case 'checkStatus':
        return this.resolveLock(from)
      case 'rollBack':
        this.key = 'rolledBack'
    }
  }

  advanceKey(from: NodeId, phase: number) {
    if (this.key === keyAfter[phase - 1]) this.key = keyAfter[phase]!
    if (this.key !== keyAfter[phase]) return
    this.host.send(from, { kind: 'advanced', phase })
    if (this.host.self === secondary) this.host.setTimer('ttl', 1_000_000)
  }

  /** The primary key rolls the transaction back, unless it has committed. */
  resolveLock(from: NodeId) {
    if (this.key === 'committed')
      return this.host.send(from, { kind: 'advance', phase: commitPhase })
    if (this.key !== 'rolledBack') this.isProtected = this.protectsRollback()
    this.key = 'rolledBack'
    this.host.send(from, { kind: 'rollBack' })
  }

  protectsRollback() {
    return true
  }

  start() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<PessimisticTransaction> = {
  name: 'pessimistic-transaction',
  family: 'crash',
  shape: 'none',
  node: PessimisticTransaction,
  roles: {
    transaction: { crashes: 'never', commands: ['begin'] },
    primary: { crashes: 'never', commands: ['abortedWrite'] },
    secondary: { crashes: 'never' },
  },
  invariants: [
    {
      property: 'atomicity',
      broken(nodes) {
        if (nodes.get(primary)?.key !== 'committed' || nodes.get(secondary)?.key !== 'rolledBack')
          return undefined
        return {
          nodes: [primary, secondary],
          message: 'one key is committed, and the other is rolled back',
        }
      },
    },
  ],
}

export default defineProtocol(declaration)
