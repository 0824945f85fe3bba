import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import { endedWithoutListener } from '../messages/lockstep.ts'
import type { NodeUnderTest } from './node-under-test.ts'
import { hostsInRoleOf } from './role-faults.ts'
import type { SystemSupervisor } from './system-supervisor.ts'
import type { SystemTestPlan } from './system-test-plan.ts'
import type { Timeline } from './timeline.ts'

interface ShutdownsContext {
  readonly plan: SystemTestPlan
  readonly timeline: Timeline
  readonly nodes: ReadonlyMap<string, NodeUnderTest>
  readonly supervisor: SystemSupervisor
}

const pollMicros = 100_000
/** A host that cannot start must not hold up the others for ever. */
const maxStartMicros = 10 * microsPerSecond

/** Shuts hosts down in turn, as a rolling deployment does: each waits until the host before it is ready again. */
export class Shutdowns {
  readonly #context: ShutdownsContext
  /** The host at which each shutdown that is under way has arrived. */
  readonly #current = new Set<string>()
  #onIdle: (() => void) | undefined

  constructor(context: ShutdownsContext) {
    this.#context = context
  }

  get isUnderWay(): boolean {
    return this.#current.size > 0
  }

  /** Whether a shutdown of these hosts would strike any of them now. */
  mayBegin(hosts: readonly string[]): boolean {
    return hosts.some((host) => this.#mayShutDown(host) && !this.#isOnlyAnotherKill(host))
  }

  /** Skips the hosts that are down when it is their turn. */
  begin(hosts: readonly string[], downMicros: Micros, done: () => void): void {
    const { supervisor, timeline } = this.#context
    const index = hosts.findIndex((host) => this.#mayShutDown(host))
    const host = hosts[index]
    if (host === undefined) {
      done()
      return this.isUnderWay ? undefined : this.#onIdle?.()
    }
    const next = () => {
      this.#current.delete(host)
      this.begin(hosts.slice(index + 1), downMicros, done)
    }
    this.#current.add(host)
    supervisor.shutDown(host, downMicros, () =>
      this.#awaitReady(host, timeline.nowMicros + maxStartMicros, next),
    )
  }

  /** Calls back once the shutdowns that are under way have ended. No other may begin meanwhile. */
  awaitEnd(done: () => void): void {
    if (this.isUnderWay) this.#onIdle = done
    else done()
  }

  #mayShutDown(host: string): boolean {
    const { plan, nodes } = this.#context
    // A search imitates a rolling deployment, which replaces one host of a role at a time.
    const group = plan.isSwarm ? hostsInRoleOf(plan.settings, host) : [host]
    return nodes.get(host)?.hasProcess === true && !group.some((one) => this.#current.has(one))
  }

  #isOnlyAnotherKill(host: string): boolean {
    const { plan, supervisor } = this.#context
    const role = hostsInRoleOf(plan.settings, host)
    const earlier = supervisor.exits.filter(({ node, shutdown }) => shutdown && role.includes(node))
    const lacksListener =
      earlier.length > 0 && earlier.every(({ what }) => what === endedWithoutListener)
    return plan.skipsRolesWithoutListener === true && lacksListener
  }

  #awaitReady(host: string, endMicros: Micros, done: () => void): void {
    const { timeline, nodes } = this.#context
    timeline.after(pollMicros, () => {
      if (nodes.get(host)?.isReady || timeline.nowMicros >= endMicros) done()
      else this.#awaitReady(host, endMicros, done)
    })
  }
}
