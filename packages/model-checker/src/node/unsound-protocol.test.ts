import {
  type AnyNodeClass,
  bytes,
  machine,
  type NodeId,
  natural,
  type RequestId,
  union,
} from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { explore, UnsoundProtocol } from '../index.ts'
import { DepthFirst } from '../search/depth-first.ts'

/** A counter type whose equality wrongly treats 0 and 1 as equal. */
const blurred = Object.assign(Object.create(natural), {
  hash: (hash: number) => hash,
  equal: (left: number, right: number) => left === right || left + right === 1,
}) as typeof natural

const schema = {
  state: { met: natural, kept: bytes },
  message: union({ hello: { payload: bytes } }),
  record: union({ nothing: {} }),
  command: union({ greet: { payload: bytes } }),
  timers: ['greet'],
  parameters: {},
} as const

type Hello = { readonly payload: Uint8Array }

/** Greets the others when its timer fires, and counts the greetings that it receives. */
class Greeter extends machine(schema) {
  start(): void {
    this.host.setTimer('greet', 1)
  }

  timeout(): void {
    this.broadcast({ kind: 'hello', payload: Uint8Array.of(1, 2) })
  }

  receive(_from: NodeId, _message: Hello): void {
    this.met += 1
  }

  propose(_command: Hello, _request: RequestId): void {}
  apply(): void {}
}

let deliveries = 0
const everGreeted = new Set<NodeId>()
const started = new Map<NodeId, Greeter>()

class CountsInTheModule extends Greeter {
  override receive(): void {
    deliveries += 1
    this.met = deliveries % 5
  }
}

class RemembersWhoWasGreeted extends Greeter {
  override receive(): void {
    everGreeted.add(this.host.self)
    this.met = everGreeted.size
  }
}

class ReadsAnotherNode extends Greeter {
  override start(): void {
    super.start()
    started.set(this.host.self, this)
  }

  override receive(): void {
    this.met = (started.get(0)?.met ?? 0) + 1
  }
}

class SharesThroughTheArena extends Greeter {
  override receive(): void {
    const { arena } = this.host
    const count = ((arena.get('count') as number | undefined) ?? 0) + 1
    arena.set('count', count)
    this.met = count % 5
  }
}

class UsesOwnRandomness extends Greeter {
  override receive(): void {
    this.met = Math.floor(Math.random() * 1e6)
  }
}

class OutputsDifferently extends Greeter {
  override receive(from: NodeId, message: Hello): void {
    super.receive(from, message)
    deliveries += 1
    this.host.output({ kind: 'decided', value: Uint8Array.of(deliveries % 5) })
  }
}

class ChangesWhatItWasSent extends Greeter {
  override receive(_from: NodeId, { payload }: Hello): void {
    payload[0] = Math.min(5, (payload[0] as number) + 1)
    this.met = payload[0]
  }
}

class ChangesWhatItWasAsked extends Greeter {
  override propose({ payload }: Hello): void {
    payload[0] = Math.min(5, (payload[0] as number) + 1)
    this.met = payload[0]
  }
}

/**
 * Keeps the bytes of a message and later mutates them, which also changes the message and every state that
 * holds them.
 */
class KeepsAndChanges extends Greeter {
  override receive(_from: NodeId, { payload }: Hello): void {
    this.kept = payload
  }

  override timeout(): void {
    super.timeout()
    if (this.kept.length > 0) this.kept[0] = 9
  }
}

class TakesStatesForEqual extends machine({ ...schema, state: { met: blurred } }) {
  start(): void {
    this.host.setTimer('greet', 1)
  }

  timeout(): void {
    this.met += 1
  }

  receive(): void {}
  propose(): void {}
  apply(): void {}
}

const world = () => ({
  nodes: 2,
  invariants: [],
  bounds: { timeouts: 3 },
  commands: [{ command: { kind: 'greet', payload: Uint8Array.of(1) } }],
})

const nondeterministic = 'is not deterministic when a message arrives'

/**
 * Returns the error that the exploration throws. It runs only once, because some of these classes keep state
 * between explorations.
 */
function errorOf(exploration: () => void): unknown {
  try {
    exploration()
  } catch (error) {
    return error
  }
  return undefined
}

describe('a protocol that is not a pure function of its state and the event is rejected', () => {
  test.for([
    ['counts in a module variable', CountsInTheModule, nondeterministic],
    ['remembers in the module who was greeted', RemembersWhoWasGreeted, nondeterministic],
    ['reads the state of another node', ReadsAnotherNode, nondeterministic],
    ['shares a counter through the arena', SharesThroughTheArena, nondeterministic],
    ['uses its own randomness', UsesOwnRandomness, nondeterministic],
    ['has a different output each time', OutputsDifferently, nondeterministic],
    ['changes bytes of a message', ChangesWhatItWasSent, 'mutates its input when a message'],
    ['changes bytes of a command', ChangesWhatItWasAsked, 'mutates its input when a client'],
    [
      'keeps bytes of a message and changes them later',
      KeepsAndChanges,
      'mutates a value of an earlier state when a timer fires',
    ],
    ['compares what it does not count', TakesStatesForEqual, 'treats two values as equal'],
  ] as const)('one that %s', ([, nodeClass, message]) => {
    const found = errorOf(() => explore({ ...world(), nodeClass: nodeClass as AnyNodeClass }))
    expect(found).toBeInstanceOf(UnsoundProtocol)
    expect((found as Error).message).toContain(message)
  })

  test('in the other search modes too', () => {
    const search = () => {
      const depthFirst = new DepthFirst({ ...world(), nodeClass: RemembersWhoWasGreeted })
      while (depthFirst.advance(100));
    }
    everGreeted.clear()
    expect(search).toThrow(UnsoundProtocol)
  })

  test('a pure protocol is checked, and steps that are rerun for comparison are not counted', () => {
    const { verdict, runs, nodeStates } = explore({ ...world(), nodeClass: Greeter })
    expect(verdict).toBe('held')
    expect(runs).toBeGreaterThan(nodeStates)
    expect(explore({ ...world(), nodeClass: Greeter }).runs).toBe(runs)
  })
})
