import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import type { AnyNodeClass } from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { multiPaxosInvariants } from './checks/multi-paxos.invariants.ts'
import { multiPaxosMutants } from './checks/multi-paxos.mutants.ts'
import { multiPaxos } from './multi-paxos.declaration.ts'
import type { MultiPaxos } from './multi-paxos.ts'
import { MultiPaxosScript } from './testing/multi-paxos-script.ts'

/** The possible next actions. Their weights are drawn from the seed, so that runs reach corner cases. */
const actions = {
  deliver: 100,
  drop: 3,
  repeat: 3,
  timeout: 8,
  crash: 0.5,
  restart: 2,
  write: 10,
} as const
type Action = keyof typeof actions

/** A run in which events happen in any order, and timers fire at any time. */
class Schedule {
  readonly world: MultiPaxosScript
  private readonly random: Random
  private readonly nodes = [0, 1, 2]
  private readonly sequences = [0, 0, 0]
  private readonly weights: [Action, number][]

  constructor(seed: number, node: AnyNodeClass<MultiPaxos> = multiPaxos.node) {
    this.random = new Random(seed)
    const upTo = (bound: number) => 1 + this.random.below(bound)
    this.world = new MultiPaxosScript({
      node,
      parameters: {
        snapshotSlots: upTo(20),
        trailingSlots: this.random.below(5),
        maxSlotsPerAccept: upTo(3),
        maxAcceptsInFlight: upTo(3),
        maxSlotsAsked: upTo(4),
        snapshotPieceBytes: 8 + upTo(64),
        maxSnapshotBytesAsked: 8 + upTo(200),
      },
    })
    this.weights = (Object.entries(actions) as [Action, number][]).map(([action, weight]) => [
      action,
      weight * (0.3 + 2 * this.random.next()),
    ])
  }

  run(steps: number): void {
    for (let step = 0; step < steps; step += 1) {
      const drawn = this.random.weighted(this.weights.map(([, weight]) => weight))
      const [action] = this.weights[drawn] as [Action, number]
      this.act(action)
      for (const { property, broken } of multiPaxosInvariants) {
        const found = broken(this.world.living)
        if (found) throw new Error(`step ${step}: ${property}: ${found.message}`)
      }
    }
  }

  private act(action: Action): void {
    const { world, random } = this
    const node = random.pick(this.nodes)
    const up = world.living.has(node)
    const index = random.below(Math.max(1, Math.min(world.inFlight.length, 20)))
    const sent = world.inFlight[index]
    switch (action) {
      case 'deliver':
      case 'drop':
        if (sent === undefined) return
        world.inFlight.splice(index, 1)
        if (action === 'deliver') world.hand(sent)
        return
      case 'repeat':
        if (sent !== undefined) world.hand(sent)
        return
      case 'timeout':
        if (up) world.timeout(node, random.pick(world.timers(node)))
        return
      case 'crash':
        if (up) world.crash(node)
        return
      case 'restart':
        if (!up) world.restart(node)
        return
      case 'write':
        if (up) this.write(node)
    }
  }

  /** Sends a client's next write, or retries the current one until it gets a reply. */
  private write(node: number): void {
    const client = this.random.below(this.sequences.length)
    const reply = this.world.replyTo(client, this.sequences[client] ?? 0)
    if (this.sequences[client] === 0 || /^\d+$/.test(reply ?? '')) {
      this.sequences[client] = (this.sequences[client] as number) + 1
    }
    const sequence = this.sequences[client] as number
    this.world.write(node, `${client}.${sequence}`, client, sequence)
  }

  /** Ends the faults: a leader must be elected, a write answered, and all nodes must converge. */
  recover(): void {
    const { world, nodes } = this
    for (const node of nodes) if (!world.living.has(node)) world.restart(node)
    for (let attempt = 0; attempt < 10 && !this.isServed(); attempt += 1) {
      for (const node of nodes) while (world.node(node).leaderAlive) world.timeout(node, 'leader')
      for (const node of nodes) if (world.node(node).role === 'leader') world.node(node).stepDown()
      world.timeout(attempt % nodes.length, 'leader')
      world.deliverAll()
      world.write(attempt % nodes.length, 'last', 9, 1)
      world.deliverAll()
    }
    const leader = nodes.find((node) => world.node(node).role === 'leader') ?? 0
    for (let round = 0; round < 50 && this.differ(); round += 1) {
      for (const node of nodes) {
        if (world.timers(node).includes('catchUp')) world.timeout(node, 'catchUp')
      }
      world.heartbeat(leader)
    }
  }

  isServed(): boolean {
    return /^\d+$/.test(this.world.replyTo(9, 1) ?? '')
  }

  differ(): boolean {
    return new Set(this.nodes.map((node) => this.world.journal(node))).size > 1
  }
}

test('messages lost, duplicated and reordered, nodes crashed: safety holds, and all recover', () => {
  fc.assert(
    fc.property(fc.nat(2 ** 31), (seed) => {
      const schedule = new Schedule(seed)
      schedule.run(1_500)
      schedule.recover()
      expect(schedule.isServed()).toBe(true)
      expect(schedule.differ()).toBe(false)
      const commands = schedule.world.journal(0).split(' ')
      expect(new Set(commands).size).toBe(commands.length)
    }),
    // Each example once found a bug: an obsolete snapshot was offered forever.
    { numRuns: scaled(50), examples: [[264_367_283]] },
  )
})

test.for([
  ['promise-not-persisted', /promises kept|chosen values are stable|one value per ballot/],
  ['accept-below-promise', /promises kept|chosen values are stable/],
  ['promises-ignored', /chosen values are stable/],
  ['lowest-ballot', /chosen values are stable/],
  ['ballots-shared', /one value per ballot|has two leaders/],
  ['acceptances-across-ballots', /executed prefixes agree|chosen values are stable/],
  ['gaps-skipped', /executed prefixes agree|chosen values are stable/],
] as const)('such a schedule finds the planted bug %s', ([name, expected]) => {
  const mutant = multiPaxosMutants.find((known) => known.name === name)
  const broken = (seed: number): string => {
    try {
      new Schedule(seed, mutant?.node).run(1_500)
      return ''
    } catch (error) {
      return (error as Error).message
    }
  }
  const found = Array.from({ length: 200 }, (_, seed) => seed).find((seed) =>
    expected.test(broken(seed)),
  )
  expect(found).toBeDefined()
})
