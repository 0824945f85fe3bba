// The receiver's possible logs are compared with those that the manual's sentences allow.

import {
  bool,
  type CheckWorld,
  durable,
  list,
  machine,
  type NodeId,
  natural,
  type Protocol,
  union,
} from '@quorate/protocol-api'
import {
  defineProtocol,
  type ProtocolDeclaration,
} from '@quorate/protocols/define-protocol/define-protocol'
import { describe, expect, test } from 'vitest'
import { decodeCounterexample, encodeCounterexample } from '../counterexample/counterexample.ts'
import { replayCounterexample } from '../counterexample/counterexample-replay.ts'
import { DeepSearch } from '../deep/deep-search.ts'
import { DepthFirst } from '../search/depth-first.ts'
import { explore } from '../search/exploration.ts'
import { worldOptions } from './world-options.ts'

/** Node 0 sends 1, 2 and 1 again when it first starts, and 3 after a restart. Node 1 keeps what arrives. */
class Sender extends machine({
  state: { hasSent: durable(bool), log: list(natural) },
  message: union({ item: { value: natural } }),
  record: union({ sent: {} }),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    if (this.host.self !== 0) return
    const values = this.hasSent ? [3] : [1, 2, 1]
    if (!this.hasSent) this.record({ kind: 'sent' })
    for (const value of values) this.host.send(1, { kind: 'item', value })
  }
  receive(_: NodeId, { value }: { readonly value: number }) {
    this.log.push(value)
  }
  apply() {
    this.hasSent = true
  }
  timeout() {}
  propose() {}
}

let defined = 0

function protocolWith(members: Partial<ProtocolDeclaration<Sender>>): Protocol<Sender> {
  return defineProtocol({
    name: `interrupted-sender-${++defined}`,
    family: 'crash',
    shape: 'none',
    node: Sender,
    roles: { sender: {}, receiver: { crashes: 'never' } },
    channels: 'fifo',
    ...members,
  })
}

const world: CheckWorld = { name: 'a crash', nodes: 2, bounds: { crashes: 1 } }

/** The receiver's logs in the states in which the sender is up and nothing is in flight. */
function finalLogs(protocol: Protocol<Sender>, changes: Partial<CheckWorld> = {}): string[] {
  const logs = new Set<string>()
  const note = (nodes: ReadonlyMap<NodeId, Sender>) => {
    if (nodes.has(0)) logs.add(nodes.get(1)?.log.join('') ?? '')
    return undefined
  }
  const options = worldOptions(protocol, { ...world, ...changes })
  expect(explore({ ...options, settled: [{ property: 'noted', broken: note }] }).complete).toBe(
    true,
  )
  return [...logs].sort()
}

const anyGoal = { goals: [{ property: 'anything', eventually: () => true }] }

describe('a crash in the model checker', () => {
  test('loses a suffix of an ordered link, also if the sender restarts', () => {
    expect(finalLogs(protocolWith({}))).toEqual(['121', '1213', '123', '13', '3'])
  })

  test('loses any of the messages on an unordered link', () => {
    const logs = finalLogs(protocolWith({ channels: 'reliable', ...anyGoal }))
    const contents = new Set(logs.map((log) => [...log].sort().join('')))
    expect([...contents].sort()).toEqual(['112', '1123', '113', '123', '13', '23', '3'])
  })

  test('loses nothing if the protocol or the world says that messages survive', () => {
    const survive = { messagesSurviveSender: true }
    expect(finalLogs(protocolWith(survive))).toEqual(['121', '1213'])
    expect(finalLogs(protocolWith({}), survive)).toEqual(['121', '1213'])
  })

  test('adds no states where a lost message is no different from a late one', () => {
    const states = (members: object) =>
      explore(worldOptions(protocolWith({ channels: 'reliable', ...members }), world)).uniqueStates
    expect(states({})).toBe(states({ messagesSurviveSender: true }))
  })

  test('leads to the same states in the depth-first search', () => {
    const options = worldOptions(protocolWith({ channels: 'reliable', ...anyGoal }), world)
    const search = new DepthFirst(options)
    while (search.advance(1000));
    expect(search.result().uniqueStates).toBe(explore(options).uniqueStates)
  })
})

describe('the deep search', () => {
  const noGap = {
    property: 'no gap',
    broken: (nodes: ReadonlyMap<NodeId, Sender>) =>
      nodes.get(1)?.log.join('') === '123' ? { nodes: [1], message: 'a 1 is missing' } : undefined,
  }
  const allArrive = {
    property: 'all arrive',
    eventually: ({ nodes }: { readonly nodes: ReadonlyMap<NodeId, Sender> }) =>
      nodes.get(1)?.log.includes(2) === true,
  }

  function violationOf(protocol: Protocol<Sender>) {
    const settings = { seed: 1, steps: 20_000, liveness: true }
    const search = new DeepSearch(worldOptions(protocol, world), settings)
    while (search.advance(settings.steps));
    return search.result().violation
  }

  test.each([
    ['safety', { invariants: [noGap] }],
    ['a goal', { channels: 'reliable', goals: [allArrive] }],
  ] as const)('finds a loss that breaks %s, and its file replays', (_, members) => {
    const protocol = protocolWith(members)
    const { path: steps = [], property = '' } = violationOf(protocol) ?? {}
    expect(steps.filter(({ kind }) => kind === 'lose')).toMatchObject([{ withSender: true }])
    const file = encodeCounterexample({
      property,
      message: '',
      nodes: [],
      quorate: '0',
      protocol: protocol.name,
      world: world as never,
      steps,
    })
    expect(replayCounterexample(decodeCounterexample(file)).broken).toBeDefined()
    expect(violationOf(protocolWith({ ...members, messagesSurviveSender: true }))).toBeUndefined()
  })
})
