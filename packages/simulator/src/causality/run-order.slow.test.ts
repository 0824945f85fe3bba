import type { Checker, Moment, NodeId } from '@quorate/protocol-api'
import {
  type EventRecord,
  ObservedHistory,
} from '@quorate/protocols/logical-clocks/checks/observed-history'
import { vectorLess } from '@quorate/protocols/logical-clocks/vector-clocks'
import { describe, expect, test } from 'vitest'
import { campaignScenario, Experiment, planOf, type Scenario } from '../experiments/index.ts'
import { noEvent } from '../simulation/causes.ts'
import type { CausalOrder } from './causal-order.ts'
import { causalOrderOf } from './run-order.ts'

function ran(scenario: Scenario, checkers: readonly Checker[] = []): Experiment {
  const plan = planOf(scenario)
  const { protocol } = plan
  const watched = {
    ...protocol,
    checkers: (context: Parameters<typeof protocol.checkers>[0]) => [
      ...protocol.checkers(context),
      ...checkers,
    ],
  }
  const experiment = new Experiment(
    { ...plan, protocol: watched },
    { recordTrace: true, recordCauses: true },
  )
  experiment.complete()
  return experiment
}

/**
 * Keeps the history of processes with vector clocks, without the events that their crashes undo.
 */
class Watch implements Checker {
  readonly property = 'watched'
  readonly kind = 'safety'
  readonly violation = undefined
  readonly history: ObservedHistory<readonly number[]>

  constructor(nodes: number) {
    this.history = new ObservedHistory(nodes)
  }

  recorded(id: NodeId, record: unknown, moment: Moment): void {
    this.history.add(id, record as EventRecord<readonly number[]>, moment)
  }

  restarted(id: NodeId, node: unknown): void {
    this.history.returned(id, (node as { events: number }).events)
  }
}

describe('the causal order of a run', () => {
  test('agrees with vector clocks, under chaos', () => {
    for (const seed of [1, 2, 3, 4, 5, 6]) {
      const nodes = 2 + (seed % 4)
      const watch = new Watch(nodes)
      const scenario = { protocol: 'vector-clocks', seed, nodes, chaos: true, for: '1s' } as const
      const order = causalOrderOf(ran(scenario, [watch]).world)
      const events = Array.from({ length: nodes }, (_, node) => watch.history.of(node)).flat()
      expect(events.length).toBeGreaterThan(30)
      const wrong = events.filter((a) =>
        events.some(
          (b) =>
            (order.order(a.runEvent, b.runEvent) === 'before') !== vectorLess(a.stamp, b.stamp),
        ),
      )
      expect(wrong).toEqual([])
    }
  })

  test('follows every message to the step of its sender', () => {
    const campaigns = ['raft', 'ben-or', 'lamport-clocks'].map((protocol) => ({
      ...campaignScenario(protocol, 4),
      for: '2s',
    }))
    const withByzantine = {
      protocol: 'pbft',
      for: '2s',
      nodes: 7,
      thinkTime: '50ms',
      byzantine: ['3=twins', '5=corrupting'],
    }
    for (const scenario of [...campaigns, { ...campaigns[0], passing: 'encoded' }, withByzantine]) {
      const { world: simulator } = ran(scenario as Scenario)
      const order = causalOrderOf(simulator)
      const stepKinds = ['start', 'deliver', 'timeout', 'durable', 'propose', 'restart']
      const wrong: number[] = []
      let received = 0
      for (let event = 0; event < order.events; event += 1) {
        const { kind, peer } = simulator.trace.at(event)
        const sentIn = order.sentIn(event)
        if (kind !== 'deliver' && kind !== 'lost') continue
        received += 1
        const sending = sentIn >= 0 && sentIn < event ? simulator.trace.at(sentIn) : undefined
        if (!sending || sending.node !== peer || !stepKinds.includes(sending.kind))
          wrong.push(event)
      }
      expect(wrong).toEqual([])
      expect(received).toBeGreaterThan(100)
    }
  })

  test('uses the step that sends, not the sync that releases the message', () => {
    const { world: simulator, plan } = ran({
      protocol: 'raft',
      nodes: 3,
      for: '3s',
      thinkTime: '50ms',
    })
    const order = causalOrderOf(simulator)
    const { kinds } = plan.node.schema.message
    const sendingsOf = (kind: string) =>
      eventsOf(order)
        .map((event) => simulator.trace.at(event))
        .filter((event) => event.kind === 'deliver' && kinds[event.detail] === kind)
        .map(({ event }) => simulator.trace.at(order.sentIn(event)).kind)
    // A candidate persists its term, and a voter its vote, before they send it.
    expect(new Set(sendingsOf('requestVote'))).toEqual(new Set(['deliver']))
    expect(new Set(sendingsOf('requestVoteReply'))).toEqual(new Set(['deliver']))
    expect(new Set(sendingsOf('requestPreVote'))).toEqual(new Set(['timeout']))
  })

  test('passes through clients: a request follows the responses that its client already got', () => {
    const { world: simulator } = ran({
      protocol: 'raft',
      nodes: 3,
      clients: 2,
      for: '4s',
      thinkTime: '50ms',
    })
    const order = causalOrderOf(simulator)
    const answered = new Map<number, number>()
    let asked = 0
    for (const event of eventsOf(order)) {
      const { kind, node, peer } = simulator.trace.at(event)
      const client = peer % 2
      if (kind === 'propose') {
        const sentIn = order.sentIn(event)
        if (sentIn !== noEvent) {
          asked += 1
          expect(simulator.trace.at(sentIn)).toMatchObject({ kind: 'reply', peer: client })
          expect(order.order(sentIn, event)).toBe('before')
        }
      }
      if (kind === 'reply') {
        expect(simulator.trace.at(order.sentIn(event)).node).toBe(node)
        const last = answered.get(peer)
        if (last !== undefined) expect(order.previousOf(event)).toBe(last)
        answered.set(peer, event)
      }
    }
    expect(asked).toBeGreaterThan(20)
    expect(new Set(answered.keys())).toEqual(new Set([0, 1]))
  })

  test('recording causes does not change the run', () => {
    for (const protocol of ['raft', 'nakamoto', 'vector-clocks']) {
      const plan = planOf({
        ...campaignScenario(protocol, 2),
        for: protocol === 'nakamoto' ? '20min' : '2s',
      })
      const plain = new Experiment(plan).complete()
      const recorded = new Experiment(plan, { recordTrace: true, recordCauses: true }).complete()
      expect(recorded.world.trace.hash).toBe(plain.world.trace.hash)
    }
  })

  test('is rejected for a run that was not recorded', () => {
    const { world: simulator } = new Experiment(planOf({ protocol: 'raft', for: '1s' }), {
      recordTrace: true,
    })
    expect(() => causalOrderOf(simulator)).toThrow('the run was not recorded')
  })
})

function eventsOf({ events }: CausalOrder): number[] {
  return Array.from({ length: events }, (_, event) => event)
}
