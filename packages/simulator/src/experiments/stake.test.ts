import { explore, worldOptions } from '@quorate/model-checker'
import {
  type AnyNode,
  bytes,
  coalitionOf,
  expiringKeysOf,
  type Infer,
  lotteryOf,
  machine,
  microsUntilSlot,
  type NodeId,
  natural,
  slotAt,
  stakeShare,
  stakesOf,
  union,
} from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { describe, expect, test } from 'vitest'
import { SweepPlan, sweepReport, sweepRun } from '../sweep-rows/index.ts'
import { Experiment, planOf, type Scenario } from './index.ts'

const Message = union({ won: { slot: natural, proof: bytes } })
const seed = Uint8Array.of(1)
const slotMicros = 1_000_000

/** A user's chain of one block: whoever wins a slot makes it, and a node finalises the first that it sees. */
class FirstWinner extends machine({
  state: { height: natural },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['slot'],
  parameters: {},
}) {
  start(): void {
    this.host.setTimer(
      'slot',
      microsUntilSlot(this.host, slotAt(this.host, slotMicros) + 1, slotMicros),
    )
  }

  timeout(): void {
    this.start()
    const slot = slotAt(this.host, slotMicros)
    const message = {
      kind: 'won',
      slot,
      proof: lotteryOf(this.host).draw(seed, slot).proof,
    } as const
    if (this.receive(this.host.self, message)) this.broadcast(message)
  }

  receive(from: NodeId, { slot, proof }: Infer<typeof Message>): boolean {
    const value = lotteryOf(this.host).verify(from, seed, slot, proof) ?? 1
    if (this.height > 0 || value >= stakeShare(stakesOf(this.host), [from]) / 2) return false
    this.height = 1
    const tip = `block ${from}`
    this.host.output({ kind: 'adopted', tip, height: 1, disconnected: 0, connected: [tip] })
    this.host.output({ kind: 'finalised', block: tip, height: 1 })
    return true
  }

  propose(): void {}
  apply(): void {}
}

const declared = { family: 'proof-of-stake', shape: 'chain', node: FirstWinner } as const
const rateBounded = (name: string, maxRate: number) =>
  defineProtocol({
    ...declared,
    name,
    rateBounds: [{ property: 'finalised blocks agree', maxRate }],
  })
const firstWinner = rateBounded('first-winner', 0.2)
rateBounded('first-winner-strict', 0.001)

const experimentOf = (settings: Partial<Scenario>) =>
  new Experiment(planOf({ protocol: 'first-winner', for: '20s', ...settings }))

describe('a user’s proof-of-stake protocol', () => {
  test('gets the stakes, and its finalised blocks are reported', () => {
    const experiment = experimentOf({ stakes: [0, 0, 7, 0] })
    const blocks = new Set<string>()
    const { onOutput } = experiment.world
    experiment.world.onOutput = (node, output) => {
      onOutput?.(node, output)
      if (output.kind === 'finalised') blocks.add(output.block)
    }
    const { because, chain } = experiment.complete().report(0)
    expect(because).toMatch(/^chain growth: the chain of height 1 /)
    expect([chain?.finalised?.height, [...blocks]]).toEqual([1, ['block 2']])
  })

  test('is judged by its rate in a sweep', () => {
    const swept = (protocol: string) => {
      const plan = new SweepPlan({
        scenario: { protocol, for: '20s' },
        vary: {},
        seeds: '1-100',
      })
      const rows = Array.from({ length: plan.runs }, (_, run) =>
        sweepRun(run, plan.scenarioOf(run)),
      )
      return sweepReport(plan, rows)
    }
    const [lenient, strict] = [swept('first-winner'), swept('first-winner-strict')]
    expect(lenient.verdicts.violated).toBeGreaterThan(5)
    expect([lenient.failed, lenient.failures, lenient.points[0]?.rates?.[0]?.exceeded]).toEqual([
      0,
      [],
      false,
    ])
    expect([strict.failed, strict.points[0]?.rates?.[0]?.exceeded]).toEqual([
      strict.verdicts.violated,
      true,
    ])
  })

  test('has the winners that a world lists', () => {
    const leaders = (winners: NodeId[][]) => {
      const world = {
        name: 'one slot',
        nodes: 2,
        winners,
        timing: 'lockstep',
        bounds: { timeouts: 2 },
      } as const
      const holds = ({ nodes }: { nodes: ReadonlyMap<NodeId, FirstWinner> }) =>
        nodes.get(0)?.height === 1
      return explore({
        ...worldOptions(firstWinner, world),
        sometimes: [{ property: 'a block', holds }],
      }).sometimes
    }
    expect(leaders([[], [1]])).not.toEqual(leaders([[0], []]))
  })

  test('says when Byzantine nodes hold too much stake, however few they are', () => {
    const outside = (stakes: number[]) =>
      experimentOf({ stakes, byzantine: ['0=silent'] })
        .complete()
        .report(0).outside
    expect(outside([1, 1, 1, 1])).toBeUndefined()
    expect(outside([2, 2, 1, 1])?.[0]).toContain('Byzantine nodes have 33.3% of the stake')
  })

  test('has Byzantine nodes in chaos, always below its bound', () => {
    const stakes = [5, 3, 1, 1, 1, 1, 1]
    const shares = Array.from({ length: 50 }, (_, seed) => {
      const { byzantine } = planOf({
        protocol: 'first-winner',
        nodes: 7,
        stakes,
        chaos: true,
        seed,
      })
      return stakeShare(stakes, byzantine.keys())
    })
    expect(Math.max(...shares)).toBe(4 / 13)
  })
})

test.each([
  [{ stakes: [1, 2] }, 'stakes: 2 stakes for 4 nodes'],
  [{ stakes: [1, 0.5, 1, 1] }, 'stakes are whole numbers'],
  [{ stakes: [0, 0, 0, 0] }, 'must add up to a number from 1'],
  [{ protocol: 'raft', stakes: [1, 1, 1, 1, 1] }, 'Raft does not count stake'],
  [{ protocol: 'raft', awaits: 'final' }, 'only the workload transactions'],
])('%j is refused', (settings, reason) => {
  expect(() => experimentOf(settings)).toThrow(reason)
})

describe('the simulator’s', () => {
  test('lottery is uniform, and a proof is valid only for its node, seed and round', () => {
    const [own, other] = experimentOf({}).world.hosts.map(lotteryOf)
    const tenths = new Array<number>(10).fill(0)
    for (let round = 0; round < 10_000; round++) {
      const tenth = Math.floor(10 * (own?.draw(seed, round).value ?? 0))
      tenths[tenth] = (tenths[tenth] ?? 0) + 1
    }
    for (const count of tenths) expect(Math.abs(count - 1_000)).toBeLessThan(110)
    const { value, proof = seed } = own?.draw(seed, 5) ?? {}
    const verified = [
      other?.verify(0, seed, 5, proof),
      other?.verify(1, seed, 5, proof),
      other?.verify(0, seed, 6, proof),
      other?.verify(0, proof, 5, proof),
    ]
    expect(verified).toEqual([value, undefined, undefined, undefined])
  })

  test('keys are erased when they expire, unless their node was already Byzantine', () => {
    const { world: simulator } = experimentOf({ nodes: 7, byzantine: ['1=silent@5s'] })
    simulator.advance(10_000_000)
    const signs = (node: NodeId, seconds: number) =>
      expiringKeysOf(simulator.hostOf(node)).sign(seconds * 1_000_000, seed)
    expect([signs(0, 9), signs(1, 4)]).toEqual([undefined, undefined])
    const keys = expiringKeysOf(simulator.hostOf(2))
    expect([
      keys.verify(0, 11e6, seed, signs(0, 11) ?? seed),
      keys.verify(1, 6e6, seed, signs(1, 6) ?? seed),
    ]).toEqual([true, true])
    expect(keys.verify(0, 9e6, seed, signs(0, 11) ?? seed)).toBe(false)
  })

  test('attackers share memory and keys, see every node, and choose when a message arrives', () => {
    const { world: simulator } = experimentOf({
      nodes: 7,
      byzantine: ['0=silent', '1=silent'],
      faults: ['partition:0,1|2,3,4,5,6@0s'],
    })
    const [first, second] = [0, 1].map((node) =>
      coalitionOf<unknown, AnyNode>(simulator.hostOf(node)),
    )
    first?.memory.set('plan', 'wait')
    expect(second?.memory.get('plan')).toBe('wait')
    expect(first?.observe(4)).toBe(simulator.alive().get(4))
    expect(simulator.hostOf(4).verify(1, seed, first?.signAs(1, seed) ?? seed)).toBe(true)
    expect(() => first?.signAs(4, seed)).toThrow('only a Byzantine node shares its key')
    expect(() => coalitionOf(simulator.hostOf(4))).toThrow('only a Byzantine node')
    const arrivals: number[] = []
    simulator.deliveryListeners.push(
      (_to, from) => from === 0 && arrivals.push(simulator.nowMicros),
    )
    simulator.advance(100_000)
    first?.deliverAfter(4, { kind: 'won', slot: 0, proof: seed }, 23_456)
    simulator.advance(500_000)
    expect(arrivals).toEqual([123_456])
  })
})
