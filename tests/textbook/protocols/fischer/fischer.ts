// Fischer's mutual exclusion (Lamport 1987; Lynch, Distributed Algorithms, section 24.2). Node 0 holds the shared
// register `turn`. A process tests that the register is free, sets it to its own number, waits, and checks it again.
//
// Model: synchronous, with reliable channels that take at most Δ, and no crashes. So a write reaches the register at most
// 2Δ after the read that found the register free.
// Theorem: if a process waits longer than 2Δ before its check, at most one process is in the critical section.
import {
  defineProtocol,
  type Infer,
  machine,
  type NodeId,
  nodeId,
  oneOf,
  option,
  type ProtocolDeclaration,
  type RequestId,
  union,
} from 'quorate'
import { mutualExclusion } from '../exclusion.ts'
import { done } from '../outcomes.ts'

const Message = union({ read: {}, value: { turn: option(nodeId) }, set: {}, wasSet: {}, reset: {} })

const register = 0

export class Fischer extends machine({
  state: { turn: option(nodeId), pc: oneOf('remainder', 'test', 'set', 'check', 'critical') },
  message: Message,
  record: union({}),
  command: union({ enter: {} }),
  timers: ['read', 'leave'],
  parameters: {
    boundMs: {
      what: 'the bound Δ on delays',
      unit: 'ms',
      initial: 100,
      minimum: 0.001,
      maximum: 600_000,
    },
  },
}) {
  /** The wait before the check, as a multiple of Δ. */
  delaysBeforeCheck() {
    return 2.1
  }

  propose(_command: unknown, request: RequestId) {
    this.host.reply(request, done)
    if (this.pc !== 'remainder') return
    this.pc = 'test'
    this.host.send(register, { kind: 'read' })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    switch (message.kind) {
      case 'read':
        return this.host.send(from, { kind: 'value', turn: this.turn })
      case 'value':
        return this.onValue(message.turn)
      case 'set':
        this.turn = from
        return this.host.send(from, { kind: 'wasSet' })
      case 'wasSet':
        this.pc = 'check'
        return this.wait('read', this.delaysBeforeCheck())
      case 'reset':
        this.turn = undefined
    }
  }

  onValue(turn: NodeId | undefined) {
    if (this.pc === 'test' && turn === undefined) {
      this.pc = 'set'
      this.host.send(register, { kind: 'set' })
    } else if (this.pc === 'check' && turn === this.host.self) {
      this.pc = 'critical'
      this.wait('leave', 10)
    } else {
      this.pc = 'test'
      this.wait('read', 1)
    }
  }

  timeout(timer: 'read' | 'leave') {
    if (timer === 'read') return this.host.send(register, { kind: 'read' })
    this.pc = 'remainder'
    this.host.send(register, { kind: 'reset' })
  }

  wait(timer: 'read' | 'leave', delays: number) {
    this.host.setTimer(timer, Math.ceil(delays * this.parameters.boundMs * 1_000))
  }

  start() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<Fischer> = {
  name: 'fischer',
  family: 'crash',
  shape: 'none',
  node: Fischer,
  synchrony: 'synchronous',
  channels: 'reliable',
  roles: {
    register: { crashes: 'never' },
    process: { count: 2, crashes: 'never', commands: ['enter'] },
  },
  defaultParameters: (_nodes, boundMicros) => ({ boundMs: boundMicros / 1_000 }),
  invariants: [mutualExclusion((node) => node.pc === 'critical')],
}

export default defineProtocol(declaration)
