import { Random } from '@quorate/primitives/random'
import { ExactlyOnce } from '@quorate/properties/exactly-once'
import { PrefixOrder } from '@quorate/properties/prefix-order'
import { StateMachineSafety } from '@quorate/properties/state-machine-safety'
import {
  type Checker,
  type NodeId,
  parameterValues,
  type RequestId,
  type Violation,
} from '@quorate/protocol-api'
import { raftParameters } from '../raft.parameters.ts'
import type { Raft } from '../raft.ts'
import { JournalLinearizability } from './journal-linearizability.ts'
import {
  checkersWithoutClocks,
  type InFlight,
  type RaftTimer,
  ScriptedCluster,
} from './scripted-cluster.ts'

export interface ScheduleOptions {
  readonly seed: number
  readonly steps: number
  readonly nodes?: number
  readonly node?: typeof Raft
  readonly membership?: boolean
  readonly parameters?: { readonly [name: string]: number }
  /** Sessions expire while their first requests are still in flight, and so may run again. */
  readonly fewSessions?: boolean
  /** Weights for some actions, which override those drawn from the seed. */
  readonly weights?: { readonly [A in Action]?: number }
}

/** The possible next actions. Their weights are drawn from the seed, so that runs reach corner cases. */
const actions = {
  deliver: 150,
  drop: 4,
  repeat: 4,
  timeout: 12,
  sync: 40,
  crash: 0.6,
  restart: 3,
  cut: 0.6,
  heal: 2,
  write: 10,
  read: 4,
  configure: 0.5,
  transfer: 0.5,
} as const
type Action = keyof typeof actions

/** A client's current session, which is replaced when it expires. */
interface Client {
  session: number
  sequence: number
}

const clients = 4
/** Reads and configuration changes need no sessions, so they use separate clients. */
const readers = 1_000_000
const administrator = 2_000_000

/**
 * A run in the asynchronous model, where events happen in any order. Clocks do not advance, so timers fire
 * whenever the schedule chooses, and leases are not valid.
 */
export class RandomSchedule {
  readonly cluster: ScriptedCluster
  private readonly options: ScheduleOptions
  private readonly random: Random
  private readonly weights: [Action, number][]
  private readonly total: number
  private readonly clients: Client[] = []
  private readonly cut = new Set<NodeId>()
  private readonly inOrder: boolean
  private readonly leaderStability: number
  private readonly past: JournalLinearizability
  private readonly checkers: readonly Checker<Raft>[]
  private asked = 0
  private broken: Violation | undefined

  constructor(options: ScheduleOptions) {
    this.options = options
    this.random = new Random(options.seed)
    const nodes = options.nodes ?? 3
    this.past = new JournalLinearizability()
    const parameters = {
      snapshotEntries: 1 + this.randomBelow(30),
      trailingEntries: this.randomBelow(10),
      snapshotChunkBytes: 8 + this.randomBelow(64),
      maxEntriesPerAppend: 1 + this.randomBelow(4),
      maxAppendsInFlight: 1 + this.randomBelow(4),
      ...(options.fewSessions && { maxSessions: 2 }),
      ...options.parameters,
    }
    this.checkers = [
      ...checkersWithoutClocks({
        nodes: Array.from({ length: nodes }, (_, id) => id),
        parameters: parameterValues(raftParameters, parameters),
        byzantine: new Set(),
      }),
      new StateMachineSafety(),
      new PrefixOrder(),
      ...(options.fewSessions ? [] : [new ExactlyOnce(), this.past]),
    ]
    this.cluster = new ScriptedCluster({
      nodes,
      parameters,
      autoSync: false,
      checkers: this.checkers,
      seed: options.seed,
      ...(options.node && { node: options.node }),
    })
    this.inOrder = this.randomBelow(2) === 0
    this.leaderStability = 1 + this.randomBelow(30)
    for (let client = 0; client < clients; client += 1)
      this.clients.push({ session: client, sequence: 0 })
    this.weights = (Object.entries(actions) as [Action, number][])
      .filter(([action]) => options.membership || (action !== 'configure' && action !== 'transfer'))
      .map(([action, weight]) => {
        const drawn = weight * 4 ** (this.random.next() * 2 - 1)
        return [action, options.weights?.[action] ?? drawn]
      })
    this.total = this.weights.reduce((sum, [, weight]) => sum + weight, 0)
  }

  private randomBelow(bound: number): number {
    return Math.floor(this.random.next() * bound)
  }

  private pick<T>(values: readonly T[]): T | undefined {
    return values[this.randomBelow(values.length)]
  }

  /** Runs all steps, or up to the first violation. A server that throws has failed one of its assertions. */
  run(): this {
    try {
      for (let step = 0; step < this.options.steps && this.violation === undefined; step += 1) {
        this.act(this.drawAction())
      }
    } catch (error) {
      this.broken = {
        property: 'assertion',
        message: error instanceof Error ? error.message : String(error),
        nodes: [],
        events: [],
      }
    }
    return this
  }

  get violation(): Violation | undefined {
    return this.cluster.violation ?? this.broken
  }

  private drawAction(): Action {
    let left = this.random.next() * this.total
    for (const [action, weight] of this.weights) {
      left -= weight
      if (left < 0) return action
    }
    return 'deliver'
  }

  private act(action: Action): void {
    const { cluster } = this
    const node = this.pick(cluster.nodes) as NodeId
    const up = cluster.host(node).node !== undefined
    switch (action) {
      case 'deliver':
        return this.deliver()
      case 'drop':
        if (cluster.inFlight.length > 0)
          cluster.inFlight.splice(this.randomBelow(cluster.inFlight.length), 1)
        return
      case 'repeat': {
        const sent = this.pick(cluster.inFlight)
        if (sent !== undefined && !this.isCut(sent)) cluster.hand(sent)
        return
      }
      case 'timeout':
        if (up) this.timeout(node)
        return
      case 'sync':
        return up ? this.sync(node) : undefined
      case 'crash':
        return up ? cluster.crash(node) : undefined
      case 'restart':
        return up ? undefined : cluster.restart(node)
      case 'cut':
        if (this.cut.size === 0) this.cut.add(node)
        return
      case 'heal':
        return this.cut.clear()
      case 'write':
      case 'read':
      case 'configure':
      case 'transfer':
        return up ? this.ask(action, node) : undefined
    }
  }

  private isCut({ from, to }: InFlight): boolean {
    return this.cut.has(from) !== this.cut.has(to)
  }

  private deliver(): void {
    const { inFlight } = this.cluster
    if (inFlight.length === 0) return
    const index = this.inOrder ? 0 : this.randomBelow(Math.min(inFlight.length, 20))
    if (this.isCut(inFlight[index] as InFlight)) inFlight.splice(index, 1)
    else this.cluster.deliverAt(index)
  }

  private timeout(node: NodeId): void {
    const timers = [...this.cluster.host(node).timers.keys()].sort()
    const timer = this.pick(timers)
    if (timer === undefined) return
    // Too many elections and quorum checks would leave no time for anything else.
    const disruptive = timer === 'election' || timer === 'quorum'
    if (
      disruptive &&
      this.cluster.leader !== undefined &&
      this.randomBelow(this.leaderStability) > 0
    )
      return
    this.cluster.timeout(node, timer as RaftTimer)
  }

  private sync(node: NodeId): void {
    const { records, durable } = this.cluster.host(node)
    if (durable < records.length) {
      this.cluster.sync(node, durable + 1 + this.randomBelow(records.length - durable))
    }
  }

  private ask(action: 'write' | 'read' | 'configure' | 'transfer', drawn: NodeId): void {
    const { cluster } = this
    const id = this.randomBelow(clients)
    const leader = cluster.leader
    const node = leader !== undefined && this.randomBelow(3) > 0 ? leader : drawn
    switch (action) {
      case 'write':
        return this.write(this.clients[id] as Client, node)
      case 'read': {
        this.asked += 1
        const request: RequestId = { client: readers + id, sequence: this.asked }
        this.past.asked(request)
        return cluster.read(node, request.client, request.sequence)
      }
      case 'configure': {
        const voters = cluster.nodes.filter(() => this.randomBelow(3) > 0)
        const learners = cluster.nodes.filter(
          (other) => !voters.includes(other) && this.randomBelow(2) > 0,
        )
        this.asked += 1
        const request = { client: administrator + 1, sequence: this.asked }
        return cluster.propose(node, { kind: 'configure', voters, learners }, request)
      }
      case 'transfer':
        this.asked += 1
        return cluster.propose(
          node,
          { kind: 'transfer', to: this.pick([undefined, drawn]) },
          { client: administrator + 1, sequence: this.asked },
        )
    }
  }

  /** Sends the client's next write, or retries the current one until it gets a reply. */
  private write(client: Client, node: NodeId): void {
    const { cluster } = this
    const answered = cluster.answer(client.session, client.sequence)
    if (answered === 'session expired') {
      client.session += clients
      client.sequence = 0
    }
    if (client.sequence === 0 || (answered !== undefined && /^\d+$/.test(answered))) {
      client.sequence += 1
      this.past.asked({ client: client.session, sequence: client.sequence })
    }
    const { session, sequence } = client
    cluster.write(node, `${session}.${sequence}`, session, sequence)
  }

  /**
   * Ends the faults and lets time pass, with instant messages. A write must then be answered, and all members
   * must have applied the same commands.
   */
  recover(): void {
    const { cluster } = this
    for (const { self, node } of cluster.hosts) if (node === undefined) cluster.restart(self)
    cluster.letTimePass(20_000)
    const leader = cluster.leader
    if (leader === undefined) throw new Error('no leader though all is well')
    cluster.write(leader, 'last', administrator, 1)
    cluster.letTimePass(2_000)
    if (cluster.answer(administrator, 1) === undefined)
      throw new Error('no answer though all is well')
    const journals = new Set(cluster.node(leader).members.map((id) => cluster.journal(id)))
    if (journals.size !== 1) throw new Error(`different journals: ${[...journals].join(' | ')}`)
  }
}
