import { StoreCheckers } from '@quorate/properties/store/store-checkers'
import { Waits } from '@quorate/properties/waits'
import type { Micros, NodeId, Outcome, Reply } from '@quorate/protocol-api'
import type { Simulator, Workload } from '../../simulation/simulator.ts'
import type { TriggerWatcher } from '../../simulation/triggers/trigger-watcher.ts'
import { clientTimeoutOf } from '../clients/client-timeout.ts'
import type { Plan } from '../plan/plan.ts'
import { burstingClientOf } from './bursting-client.mutants.ts'
import { memberChecksOf } from './emptied-members.mutants.ts'
import { EmptiedMembers } from './emptied-members.ts'
import { type Script, ScriptClient, type Wait } from './script.ts'
import type { FireStoreTrigger } from './store.triggers.ts'
import { StoreClient } from './store-client.ts'
import { storeServerOf } from './store-server.mutants.ts'

const defaultThinkMicros = 5_000
const defaultTimeoutMicros = 1_000_000

/**
 * Clients of the MVCC store that real clusters replicate. They are followed by one extra client per node,
 * which proposes the decisions of that node's lease clock.
 */
export class StoreWorkload implements Workload {
  readonly checkers: StoreCheckers
  /** For each client, the operations completed since `markProgress`. */
  readonly completedSinceMark: number[]
  /** @internal How long each client goes without an answer. */
  readonly unanswered: Waits
  givenUp = 0
  /** The operation limit, if it ended the run. */
  reachedLimit: number | undefined
  onLatency: ((micros: Micros, isGivenUp?: boolean) => void) | undefined = undefined
  /** Set before the start if the run waits for triggers. */
  triggers: TriggerWatcher | undefined = undefined
  private readonly plan: Plan
  private readonly maxOperations: number
  private operations = 0
  private clients: readonly StoreClient[] = []
  private scripts: readonly Script[] = []
  private readonly waiting = new Map<number, Wait>()

  constructor(plan: Plan, maxOperations: number) {
    this.plan = plan
    this.checkers = new StoreCheckers(plan.variedRequests)
    this.maxOperations = maxOperations
    this.unanswered = new Waits(plan.clients)
    this.completedSinceMark = new Array<number>(plan.clients).fill(0)
  }

  start(simulator: Simulator): void {
    const { clients, scenario, thinkMicros = defaultThinkMicros, readShare = 0.5 } = this.plan
    const Server = storeServerOf(scenario)
    const fire: FireStoreTrigger = (name, node) => this.triggers?.fire(name, node)
    const servers = simulator.hosts.map(({ self }) => new Server(simulator, self, fire))
    const ended = this.ended.bind(this, simulator)
    const { checkers } = this
    const isVaried = this.plan.variedRequests ?? false
    const timeoutMicros = clientTimeoutOf(this.plan, defaultTimeoutMicros)
    const Bursting = burstingClientOf(scenario)
    const newRequester = (client: number) =>
      Bursting
        ? new Bursting(simulator, client, timeoutMicros, this.plan.parameters.maxSessions as number)
        : new ScriptClient(simulator, client, timeoutMicros)
    const parts = {
      simulator,
      servers,
      checkers,
      thinkMicros,
      readShare,
      isVaried,
      newRequester,
      ended,
      fire,
    }
    this.clients = Array.from({ length: clients }, (_, client) => new StoreClient(client, parts))
    this.scripts = [
      ...this.clients.map((client) => client.run()),
      ...servers.map((server, node) =>
        server.keepLeases(newRequester(clients + node), isVaried ? 5 : 1),
      ),
    ]
    const checks = memberChecksOf(scenario.workload)
    if (checks) new EmptiedMembers(simulator, this.plan, checks).start()
    for (const client of this.scripts.keys()) this.woken(simulator, client)
  }

  woken(simulator: Simulator, client: number): void {
    this.proceed(simulator, client, undefined)
  }

  replied(simulator: Simulator, client: number, { request, outcome }: Reply, from: NodeId): void {
    const { request: asked, node } = this.waiting.get(client) ?? {}
    if (node === from && asked?.client === request.client && asked.sequence === request.sequence) {
      this.proceed(simulator, client, outcome)
    }
  }

  markProgress(): void {
    this.completedSinceMark.fill(0)
  }

  waits({ nowMicros }: Simulator): Micros[] {
    return this.clients.flatMap(({ askedMicros }) =>
      askedMicros === undefined ? [] : [nowMicros - askedMicros],
    )
  }

  private proceed(simulator: Simulator, client: number, outcome: Outcome | undefined): void {
    const wait = (this.scripts[client] as Script).next(outcome).value as Wait
    this.waiting.set(client, wait)
    const askedMicros = this.clients[client]?.askedMicros
    if (askedMicros !== undefined) this.unanswered.begin(client, askedMicros)
    simulator.wakeAt(simulator.nowMicros + wait.micros, client)
  }

  private ended(
    simulator: Simulator,
    client: number,
    waitedMicros: Micros,
    isAnswered: boolean,
  ): void {
    this.onLatency?.(waitedMicros, !isAnswered)
    if (isAnswered) this.unanswered.end(client, simulator.nowMicros)
    if (isAnswered) this.completedSinceMark[client] = (this.completedSinceMark[client] ?? 0) + 1
    else this.givenUp += 1
    this.operations += 1
    if (this.operations < this.maxOperations) return
    this.reachedLimit = this.maxOperations
    simulator.stopped = true
  }
}
