import { describe, expect, it } from 'vitest'
import {
  type AnyNodeClass,
  bool,
  durable,
  type FieldObject,
  type Host,
  type Infer,
  int,
  list,
  machine,
  natural,
  nodeId,
  nodeSet,
  oneOf,
  option,
  perNode,
  struct,
  union,
} from './index.ts'
import { parameterValues } from './parameters.ts'

const Message = union({ ask: { term: natural }, answer: { term: natural, granted: bool } })
const Record = union({ vote: { term: natural, votedFor: option(nodeId) } })
const Command = union({ campaign: {} })
type Message = Infer<typeof Message>
type Record = Infer<typeof Record>

const schema = {
  state: {
    term: durable(natural),
    votedFor: durable(option(nodeId)),
    role: oneOf('follower', 'candidate', 'leader'),
    votes: nodeSet,
    flows: perNode(struct({ next: natural, inFlight: list(natural) })),
    offset: int,
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['election', 'heartbeat'],
  parameters: {
    timeoutMs: { what: 'how long', unit: 'ms', initial: 150, minimum: 10, maximum: 60_000 },
    fanout: { what: 'how many', unit: 'nodes', initial: 3, minimum: 1, maximum: 9 },
  },
} as const

/** A minimal protocol that uses every feature of a schema: an election in which every vote is granted. */
class Election extends machine(schema) {
  start(): void {
    this.host.setTimer('election', this.parameters.timeoutMs * 1_000)
  }

  receive(from: number, message: Message): void {
    if (message.kind === 'answer') this.votes.add(from)
    else this.host.send(from, { kind: 'answer', term: this.term, granted: true })
  }

  timeout(_timer: 'election' | 'heartbeat'): void {
    this.role = 'candidate'
    this.record({ kind: 'vote', term: this.term + 1, votedFor: this.host.self })
    this.broadcast({ kind: 'ask', term: this.term })
  }

  propose(): void {
    this.timeout('election')
  }

  apply(record: Record): void {
    this.term = record.term
    this.votedFor = record.votedFor
  }
}

/** A mock host that records its calls. */
function mockHost(): { readonly host: Host<never, never, never>; readonly calls: unknown[] } {
  const calls: unknown[] = []
  const spy =
    (method: string, result?: unknown) =>
    (...args: unknown[]) => {
      calls.push([method, ...args])
      return result
    }
  const host = {
    self: 1,
    nodes: [0, 1, 2],
    peers: [0, 2],
    send: spy('send'),
    persist: spy('persist', 7),
    setTimer: spy('setTimer'),
  }
  return { host: host as unknown as Host<never, never, never>, calls }
}

const newElection = (host = mockHost().host): Election =>
  new Election(host as never, parameterValues(schema.parameters))

describe('a node class generated from a schema', () => {
  it('has the declared fields as plain fields, with their initial values', () => {
    const node = newElection()
    expect(Object.keys(node)).toEqual(['host', 'parameters', ...Object.keys(schema.state)])
    expect(node.term).toBe(0)
    expect(node.votedFor).toBe(undefined)
    expect(node.role).toBe('follower')
    expect(node.votes).toEqual(new Set())
    node.votes.add(2)
    expect(newElection().votes.size).toBe(0)
  })

  it('exposes its schema to hosts', () => {
    expect(Election.schema).toBe(schema)
    const anyClass: AnyNodeClass<Election> = Election
    expect(anyClass.schema.timers).toEqual(['election', 'heartbeat'])
  })

  it('rejects undeclared fields, whether assigned or declared in a subclass', () => {
    const node = newElection()
    expect(() => {
      ;(node as unknown as FieldObject).extra = 1
    }).toThrow(TypeError)
    class Undeclared extends Election {
      extra = 1
    }
    expect(() => new Undeclared(mockHost().host as never, { timeoutMs: 1, fanout: 1 })).toThrow(
      TypeError,
    )
  })

  it('applies a record before it persists it, and returns the position', () => {
    const { host, calls } = mockHost()
    const node = newElection(host)
    const record = { kind: 'vote', term: 4, votedFor: 2 } as const
    let termWhenPersisted = 0
    const persist = host.persist as (record: unknown) => number
    Object.assign(host, {
      persist: (given: unknown) => {
        termWhenPersisted = node.term
        return persist(given)
      },
    })
    expect(node.record(record)).toBe(7)
    expect(termWhenPersisted).toBe(4)
    expect(calls).toEqual([['persist', record]])
  })

  it('broadcasts one message to all peers, in order', () => {
    const { host, calls } = mockHost()
    const message: Message = { kind: 'ask', term: 1 }
    newElection(host).broadcast(message)
    expect(calls).toEqual([
      ['send', 0, message],
      ['send', 2, message],
    ])
  })

  it('by default ignores durability notifications, and throws if asked to mine', () => {
    const { host, calls } = mockHost()
    const node = newElection(host)
    node.durable(3)
    expect(calls).toEqual([])
    expect(() => node.template()).toThrow('this protocol does not mine')
    expect(() => node.mined(new Uint8Array(80))).toThrow('this protocol does not mine')
  })

  it('rejects a field that would shadow a method, and names it', () => {
    for (const name of ['durable', 'record', 'host', 'parameters', 'start', 'template']) {
      expect(() => machine({ ...schema, state: { [name]: natural } })).toThrow(
        `state.${name}: a node has a member of that name already`,
      )
    }
  })

  it('rejects a timer that is declared twice', () => {
    expect(() => machine({ ...schema, timers: ['election', 'election'] })).toThrow(
      'timers: election is declared twice',
    )
  })
})

describe('state operations', () => {
  const fieldsOf = (node: Election): FieldObject => node as unknown as FieldObject

  function populatedElection(): Election {
    const node = newElection()
    node.apply({ kind: 'vote', term: 3, votedFor: 1 })
    node.role = 'leader'
    node.votes.add(2).add(0)
    node.flows.set(0, { next: 4, inFlight: [1, 2] })
    node.offset = -5
    return node
  }

  it('deep-copy a state into another node', () => {
    const node = populatedElection()
    const copy = newElection()
    Election.state.copyInto(fieldsOf(node), fieldsOf(copy))
    expect(Election.state.equal(fieldsOf(node), fieldsOf(copy))).toBe(true)
    expect(Election.state.hash(0, fieldsOf(copy))).toBe(Election.state.hash(0, fieldsOf(node)))
    node.flows.get(0)?.inFlight.push(3)
    node.votes.clear()
    expect(copy.flows.get(0)?.inFlight).toEqual([1, 2])
    expect(copy.votes.size).toBe(2)
    expect(Election.state.differing(fieldsOf(node), fieldsOf(copy))).toEqual(['votes', 'flows'])
  })

  it('cover every field, but not the host or the parameters', () => {
    const node = populatedElection()
    const hash = Election.state.hash(0, fieldsOf(node))
    const changes: ((changed: Election) => void)[] = [
      (changed) => changed.apply({ kind: 'vote', term: 4, votedFor: 1 }),
      (changed) => changed.apply({ kind: 'vote', term: 3, votedFor: undefined }),
      (changed) => (changed.role = 'follower'),
      (changed) => changed.votes.delete(0),
      (changed) => changed.flows.set(1, { next: 0, inFlight: [] }),
      (changed) => (changed.offset = 5),
    ]
    for (const change of changes) {
      const changed = populatedElection()
      expect(Election.state.equal(fieldsOf(node), fieldsOf(changed))).toBe(true)
      change(changed)
      expect(Election.state.equal(fieldsOf(node), fieldsOf(changed))).toBe(false)
      expect(Election.state.hash(0, fieldsOf(changed))).not.toBe(hash)
    }
  })

  it('identify the durable fields', () => {
    expect(Election.state.names).toEqual(Object.keys(schema.state))
    expect(Election.state.durable.names).toEqual(['term', 'votedFor'])
    const node = populatedElection()
    const restarted = newElection()
    restarted.apply({ kind: 'vote', term: 3, votedFor: 1 })
    expect(Election.state.durable.equal(fieldsOf(node), fieldsOf(restarted))).toBe(true)
    expect(Election.state.equal(fieldsOf(node), fieldsOf(restarted))).toBe(false)
  })

  it('convert a state to JSON', () => {
    const view = Election.state.view(fieldsOf(populatedElection()))
    expect(JSON.parse(JSON.stringify(view))).toEqual({
      term: 3,
      votedFor: 1,
      role: 'leader',
      votes: [0, 2],
      flows: { 0: { next: 4, inFlight: [1, 2] } },
      offset: -5,
    })
  })
})

/** Type-level tests. This class never runs, and each marked line must fail to compile. */
export class MustNotCompile extends Election {
  override start(): void {
    // @ts-expect-error: no such field
    this.leader = 1
    // @ts-expect-error: the term is a number
    this.term = 'four'
    // @ts-expect-error: no such role
    this.role = 'king'
    // @ts-expect-error: votes are nodes
    this.votes.add('node 1')
    // @ts-expect-error: no such kind of message
    this.broadcast({ kind: 'veto', term: 1 })
    // @ts-expect-error: `answer` requires `granted`
    this.broadcast({ kind: 'answer', term: 1 })
    // @ts-expect-error: `ask` has no `granted` field
    this.host.send(1, { kind: 'ask', term: 1, granted: true })
    // @ts-expect-error: no such record
    this.record({ kind: 'append', term: 1 })
    // @ts-expect-error: no such timer
    this.host.setTimer('lunch', 1)
    // @ts-expect-error: no such parameter
    this.host.setTimer('election', this.parameters.timeout)
    // @ts-expect-error: parameters are read-only
    this.parameters.timeoutMs = 1
    // @ts-expect-error: the host is read-only
    this.host = undefined as never
  }

  override receive(_from: number, message: Message): void {
    // @ts-expect-error: messages are read-only
    message.term = 1
    // @ts-expect-error: only `answer` has `granted`
    if (message.kind === 'ask') this.offset = message.granted
  }
}

/** An incomplete protocol: it lacks `propose` and `apply`, which have no default implementation. */
class Incomplete extends machine(schema) {
  start(): void {}
  receive(): void {}
  timeout(): void {}
}
// @ts-expect-error: an incomplete class is not a valid node class
export const incomplete: AnyNodeClass = Incomplete

describe('parameter values', () => {
  const { parameters } = schema

  it('are the defaults unless overridden', () => {
    expect(parameterValues(parameters)).toEqual({ timeoutMs: 150, fanout: 3 })
    expect(parameterValues(parameters, { fanout: 9 })).toEqual({ timeoutMs: 150, fanout: 9 })
    expect(parameterValues({})).toEqual({})
  })

  it('get a one-line error for an unknown parameter', () => {
    expect(() => parameterValues(parameters, { timeout: 1 })).toThrow(
      new RangeError(
        `unknown parameter 'timeout': the parameters are timeoutMs, fanout (Did you mean timeoutMs?)`,
      ),
    )
    expect(() => parameterValues({}, { timeout: 1 })).toThrow(
      `unknown parameter 'timeout': the parameters are none`,
    )
    for (const inherited of ['toString', 'constructor', '__proto__']) {
      expect(() => parameterValues(parameters, JSON.parse(`{ "${inherited}": 1 }`))).toThrow(
        `unknown parameter '${inherited}'`,
      )
    }
  })

  it('get a one-line error if they are out of range', () => {
    for (const fanout of [0, 10, Number.NaN, Number.POSITIVE_INFINITY]) {
      expect(() => parameterValues(parameters, { fanout })).toThrow(
        new RangeError(`parameter fanout is ${fanout}: it must be 1 to 9 nodes`),
      )
    }
    expect(parameterValues(parameters, { fanout: 1, timeoutMs: 60_000 })).toEqual({
      fanout: 1,
      timeoutMs: 60_000,
    })
  })
})

it('lets a node store a struct with a list that it has received, and push to its own lists', () => {
  const Certificate = struct({ view: natural, by: list(nodeId) })
  const Certified = union({ commit: { certificate: Certificate } })
  class Keeper extends machine({
    state: { kept: option(Certificate), own: Certificate },
    message: Certified,
    record: union({}),
    command: union({}),
    timers: [],
    parameters: {},
  }) {
    receive(from: number, { certificate }: Infer<typeof Certified>): void {
      this.kept = certificate
      this.own.by.push(from)
    }

    announce(by: readonly number[]): void {
      this.broadcast({ kind: 'commit', certificate: { view: 0, by } })
    }
  }
  const node = new Keeper({} as never, {})
  node.receive(2, { kind: 'commit', certificate: { view: 1, by: [0, 1] } })
  expect([node.kept, node.own.by]).toEqual([{ view: 1, by: [0, 1] }, [2]])
})
