import { microsPerSecond } from '@quorate/protocol-api'
import type { JsonObject } from '../messages/json.ts'
import { maxStartMicros, type StartReply } from '../messages/lockstep.ts'
import { servicesOf, type Workload } from '../messages/workload.ts'
import type { ClientCalls } from './client-calls.ts'
import type { FaultInjector } from './fault-injector.ts'
import type { NodeUnderTest } from './node-under-test.ts'
import { deploymentOf } from './role-faults.ts'
import {
  isTimeout,
  type SetUpFailure,
  setUpFailure,
  setUpTimeoutMicros,
  startFailure,
} from './set-up-failure.ts'
import { hostsOf } from './settings.ts'
import type { SystemSupervisor } from './system-supervisor.ts'
import { faultsOf, type SystemTestPlan } from './system-test-plan.ts'
import { waitsForFirstStart } from './test-fault.ts'
import type { Timeline } from './timeline.ts'

interface StartUpContext {
  readonly plan: SystemTestPlan
  readonly workload: Workload
  readonly timeline: Timeline
  readonly calls: ClientCalls
  readonly injector: FaultInjector
  readonly supervisor: SystemSupervisor
  failed(node: string, failure: SetUpFailure): void
  /** All nodes are ready, so the test begins. */
  ready(): void
}

/** A service may listen first, and run its migrations in the background. So its first start lasts this much longer. */
const backgroundMicros = 2 * microsPerSecond

/** Starts the nodes before the time 0, and sets up each new process. */
export class StartUp {
  readonly #context: StartUpContext
  readonly #ready = new Set<string>()
  /** The hosts on which a start has finished in time. */
  readonly #finished = new Set<string>()
  #watchesFirstStart = false

  constructor(context: StartUpContext) {
    this.#context = context
  }

  begin(): void {
    const { plan, injector } = this.#context
    const early = faultsOf(plan).filter(waitsForFirstStart)
    this.#watchesFirstStart = plan.watchesFirstStart === true || early.length > 0
    for (const fault of early) injector.schedule(fault)
    this.#startNextGroup()
  }

  /** Whether the plan watches or strikes first starts, and this host is still in its first start. */
  isWatched(host: string): boolean {
    const isService = servicesOf(this.#context.workload).includes(host)
    return this.#watchesFirstStart && !isService && !this.#ready.has(host)
  }

  hasFinished(host: string): boolean {
    return this.#finished.has(host)
  }

  /** In a system, the ready roles start first, then the other servers, and then the clients. Each group waits for the one before it. */
  #startNextGroup(): void {
    const { plan, workload, injector } = this.#context
    const groups = [servicesOf(workload), hostsOf(plan.settings).servers, plan.settings.nodeIds]
    const { size: ready } = this.#ready
    if (ready > 0 && !groups.some(({ length }) => length === ready)) return
    const group = groups.find(({ length }) => length > ready) ?? []
    for (const name of group) if (!this.#ready.has(name)) injector.launch(name)
  }

  /** Sends `init`, and then the workload's own first request. After the first start, a missing reply is no failure. */
  setUp(node: NodeUnderTest): void {
    const { plan, workload, timeline, calls } = this.#context
    const { settings } = plan
    const { name, starts } = node
    const client = calls.newClient()
    const { hasStart } = deploymentOf(settings, name)
    const timeoutMicros = setUpTimeoutMicros + (hasStart ? maxStartMicros : 0)
    const hasClient = hostsOf(settings).clients.includes(name)
    const awaitsStart = hasStart && hasClient && this.#finished.has(name)
    // A supervisor may have to start a process several times before the test begins.
    const isFirst = () => !this.#ready.has(name) && node.starts === starts && node.hasProcess
    const becomeReady = () => isFirst() && this.#nodeIsReady(name)
    const end = () => {
      node.endSetUp(client)
      if (this.isWatched(name)) timeline.after(backgroundMicros, becomeReady)
      else becomeReady()
    }
    const ask = (request: JsonObject | undefined, next: JsonObject | undefined): void => {
      if (!request) return end()
      calls.call(client, name, request, timeoutMicros, (outcome) => {
        if (!(outcome instanceof Error)) {
          if (outcome.result !== ('pending' satisfies StartReply)) this.#finished.add(name)
          ask(next, undefined)
        } else if (isFirst() && !this.#mayStillRecover(outcome)) this.#fail(node, request, outcome)
        else end()
      })
    }
    node.beginSetUp(client)
    const init = { type: 'init', node_id: name, node_ids: settings.nodeIds }
    ask(awaitsStart ? { ...init, awaitsStart } : init, workload.setUp?.(settings))
  }

  /** After a crash, a start may have to wait, as for the lock of a migration to expire. */
  #mayStillRecover(error: Error): boolean {
    return isTimeout(error) && this.#context.injector.struck.length > 0
  }

  #fail(node: NodeUnderTest, request: JsonObject, error: Error): void {
    const { workload, supervisor, failed } = this.#context
    const failure = workload.system
      ? startFailure(error)
      : setUpFailure(request.type as string, error, node)
    if (!supervisor.retriesStart(node, failure.why)) failed(node.name, failure)
  }

  #nodeIsReady(name: string): void {
    this.#ready.add(name)
    if (this.#ready.size < this.#context.plan.settings.nodeIds.length) this.#startNextGroup()
    else this.#context.ready()
  }
}
