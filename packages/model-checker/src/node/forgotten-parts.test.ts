import {
  ForgottenPart,
  list,
  machine,
  type NodeId,
  nodeId,
  struct,
  union,
} from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { explore } from '../index.ts'

const schema = {
  state: { heard: list(struct({ from: nodeId })) },
  message: union({ hello: { wave: struct({ hands: nodeId }) } }),
  record: union({ greeted: { wave: struct({ hands: nodeId }) } }),
  command: union({ nothing: {} }),
  timers: ['greet'],
  parameters: {},
} as const

/** Greets the others when its timer fires, and remembers which node greeted it first. */
class Greeter extends machine(schema) {
  start(): void {
    this.host.setTimer('greet', 1)
  }

  timeout(): void {
    this.record({ kind: 'greeted', wave: this.wave() })
    this.broadcast({ kind: 'hello', wave: { hands: 1 } })
  }

  receive(from: NodeId): void {
    if (this.heard.length === 0) this.heard.push(this.greeting(from))
  }

  propose(): void {}
  apply(): void {}

  wave(): { hands: number } {
    return { hands: 1 }
  }

  greeting(from: NodeId): { from: NodeId } {
    return { from }
  }
}

/** Stores who greeted it in an undeclared field, so two different states compare as equal. */
class KeepsMore extends Greeter {
  override greeting(from: NodeId): { from: NodeId; second: NodeId } {
    return { from, second: from }
  }
}

/** Changes an undeclared field in a step that leaves the declared fields unchanged. */
class ChangesLater extends Greeter {
  override receive(from: NodeId): void {
    const [first] = this.heard as { from: NodeId; again?: NodeId }[]
    if (first) first.again = from
    else super.receive(from)
  }
}

class SendsMore extends Greeter {
  override timeout(): void {
    const wave = { hands: 1, rings: 2 }
    this.broadcast({ kind: 'hello', wave })
  }
}

class WritesMore extends Greeter {
  override wave(): { hands: number; rings: number } {
    return { hands: 1, rings: 2 }
  }
}

const world = { nodes: 3, invariants: [], bounds: { timeouts: 3 } }

describe('a schema that omits part of the state of a protocol', () => {
  test.for([
    ['in its state', KeepsMore, 'the schema does not declare state.heard[0].second'],
    [
      'in a state that compares as equal',
      ChangesLater,
      'the schema does not declare state.heard[0].again',
    ],
    ['in a message', SendsMore, 'the schema does not declare message.wave.rings'],
    ['in a record', WritesMore, 'the schema does not declare record.wave.rings'],
  ] as const)('%s is rejected instead of being checked unsoundly', ([, nodeClass, message]) => {
    const exploration = () => explore({ ...world, nodeClass })
    expect(exploration).toThrow(ForgottenPart)
    expect(exploration).toThrow(message)
  })

  test('a complete schema is accepted', () => {
    expect(explore({ ...world, nodeClass: Greeter })).toMatchObject({ verdict: 'held' })
  })
})
