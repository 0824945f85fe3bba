import { pluralize, secondsText } from '@quorate/primitives/quantity'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { HostError } from '../messages/incidents.ts'
import { endOfProcess, type FailureCause } from '../messages/lockstep.ts'
import type { IncidentLog } from './incident-log.ts'
import type { NodeUnderTest } from './node-under-test.ts'
import { deploymentOf } from './role-faults.ts'
import { numberOf, type TestSettings } from './settings.ts'
import { faultNodes, type TestFault } from './test-fault.ts'
import type { TestTrace } from './test-trace.ts'
import type { Timeline, Timer } from './timeline.ts'

export const stopsCrashing = 'no process keeps crashing after the faults'

/** The end of a process that is no violation, since the process is restarted. */
export interface ProcessExit {
  readonly node: string
  readonly atMicros: Micros
  /** Words that follow the host's name: `exited with code 1`, or `was ended by SIGTERM`. */
  readonly what: string
  /** Present if the process was being shut down: whether it ended within its grace period. */
  readonly shutdown?: 'in time' | 'killed' | undefined
  readonly cause: FailureCause
  /** The uncaught exception that has ended it. */
  readonly error: HostError | undefined
}

interface SystemSupervisorContext {
  readonly settings: TestSettings
  readonly timeline: Timeline
  readonly trace: TestTrace
  readonly nodes: ReadonlyMap<string, NodeUnderTest>
  readonly incidents: IncidentLog
  /** Stops or starts a host's process, as `isDown` and the faults demand. */
  refresh(host: string): void
  /** Whether a start of this host has ever finished. */
  hasStarted(host: string): boolean
  /** The faults that have struck so far. */
  struck(): readonly TestFault[]
  /** @param why words that follow the host's name */
  keepsCrashing(host: string, why: string, cause: FailureCause): void
}

/** A host between SIGTERM and the end of its process. */
interface Termination {
  readonly deadline: Timer
  readonly downMicros: Micros
  restarted(): void
}

/** The delay of a restart doubles while a process keeps exiting soon after its start, as with Docker. */
const backoff = {
  firstMicros: microsPerSecond,
  maxMicros: 30 * microsPerSecond,
  resetMicros: 10 * microsPerSecond,
}
/** The least time that a system gets to recover. TCP may wait this long before it retransmits. */
export const minRecoveryMicros = 120 * microsPerSecond
/** Another role may need some seconds to start. A process that exits more often than this cannot start at all. */
const maxRestartsBeforeTest = 3
/** A job that has crashed a process typically comes back within this time. */
const calmMicros = 60 * microsPerSecond
const minCrashesInLoop = 3

/** Stops and restarts the processes of a system under `quorate test`, as Docker, systemd or Kubernetes would. */
export class SystemSupervisor {
  readonly exits: ProcessExit[] = []
  readonly #context: SystemSupervisorContext
  readonly #terminations = new Map<string, Termination>()
  /** The hosts that wait for their restart. */
  readonly #down = new Set<string>()
  /** By host: the delay of its latest restart, and the time of that restart on the timeline's own clock. */
  readonly #restarts = new Map<string, { readonly delayMicros: Micros; readonly micros: Micros }>()
  /** On the timeline's own clock: the run must not end before this. */
  #watchedUntilMicros: Micros = 0
  /** Present once the faults have ended. It has the crashes of each host since then. */
  #recovery:
    | { fromMicros: Micros; limitMicros: Micros; readonly crashes: Map<string, number> }
    | undefined

  constructor(context: SystemSupervisorContext) {
    this.#context = context
  }

  /** The number of hosts that are restarted when they exit. */
  get supervisedHosts(): number {
    const { settings } = this.#context
    return settings.nodeIds.filter((host) => deploymentOf(settings, host).restart !== 'no').length
  }

  isDown(host: string): boolean {
    return this.#down.has(host)
  }

  /**
   * Sends SIGTERM, and kills the process at the end of its grace period.
   * @param downMicros the time from the end of the process to the restart
   */
  shutDown(host: string, downMicros: Micros, restarted: () => void): void {
    const { settings, timeline, nodes } = this.#context
    const node = nodes.get(host) as NodeUnderTest
    const { failure, cause } = endOfProcess(null, 'SIGKILL')
    const deadline = timeline.after(deploymentOf(settings, host).gracePeriodMicros, () =>
      this.#endProcess(node, failure, cause, 'killed'),
    )
    this.#terminations.set(host, { deadline, downMicros, restarted })
    node.tell('terminate')
  }

  /** After a restart, any process may crash on what the restarted host has left behind or has lost. */
  processStarted({ starts }: NodeUnderTest): void {
    if (starts > 1 && !this.#recovery && this.supervisedHosts > 0) this.#watchFor(calmMicros)
  }

  /** The process has ended for any reason, which may be a fault. */
  processEnded(host: string): void {
    const termination = this.#terminations.get(host)
    if (!termination) return
    this.#terminations.delete(host)
    this.#context.timeline.cancel(termination.deadline)
    this.#restartAfter(host, termination.downMicros, termination.restarted)
  }

  /**
   * A process has ended by itself.
   * @returns false if nothing restarts it, which is a violation
   */
  exited(node: NodeUnderTest, what: string, cause: FailureCause): boolean {
    const { settings, timeline } = this.#context
    const { name } = node
    if (this.#terminations.has(name)) {
      this.#endProcess(node, what, cause, 'in time')
      return true
    }
    const { restart } = deploymentOf(settings, name)
    const isCrash = cause.exitCode !== 0
    if (restart === 'no' || (restart === 'on-failure' && !isCrash))
      return this.retriesStart(node, what, cause)
    if (!timeline.hasBegun && node.starts > maxRestartsBeforeTest && !this.#isRecoveringAtStart)
      return this.#keepsCrashingAtStart(node, what, cause)
    if (isCrash && this.#isInCrashLoop(name, what, cause)) return true
    this.#restartWithBackoff(node, what, cause, isCrash)
    return true
  }

  /** @param mayRecur whether the run must go on for long enough to see the process end again */
  #restartWithBackoff(
    node: NodeUnderTest,
    what: string,
    cause: FailureCause,
    mayRecur: boolean,
  ): void {
    const delayMicros = this.#nextDelayMicros(node.name)
    if (mayRecur) this.#watchFor(delayMicros + calmMicros)
    this.#restartAfter(node.name, delayMicros, () => {})
    this.#endProcess(node, what, cause)
  }

  /**
   * A host may give up its start because another host has crashed while starting. An operator would then start it again.
   * @returns false if there was no such crash
   */
  retriesStart(node: NodeUnderTest, what: string, cause: FailureCause = { kind: 'exit' }): boolean {
    const { name } = node
    const { timeline, hasStarted, struck } = this.#context
    const hasCrashed = struck().flatMap(faultNodes).includes(numberOf(name))
    const isStarting = !timeline.hasBegun || !hasStarted(name)
    if (!this.#isRecoveringAtStart || !isStarting || hasCrashed) return false
    this.#restartWithBackoff(node, what, cause, true)
    return true
  }

  /** @returns false if no fault has struck, so that the process just cannot start */
  #keepsCrashingAtStart(
    { name, starts }: NodeUnderTest,
    what: string,
    cause: FailureCause,
  ): boolean {
    const { timeline, struck, keepsCrashing } = this.#context
    if (struck().length === 0) return false
    const time = secondsText(timeline.nowMicros, { decimals: 0 })
    keepsCrashing(
      name,
      `${what}, and has failed to start ${pluralize(starts, 'time')} in ${time}`,
      cause,
    )
    return true
  }

  /** Whether a fault has struck a first start, and the hosts still have time to get over it. */
  get #isRecoveringAtStart(): boolean {
    const { timeline, struck } = this.#context
    const early = struck().filter(({ isBeforeTest }) => isBeforeTest)
    const downMicros = early.reduce((sum, { forMicros = 0 }) => sum + forMicros, 0)
    return early.length > 0 && timeline.nowMicros < downMicros + minRecoveryMicros
  }

  /** @param limitMicros how long the system may take to recover */
  faultsEnded(limitMicros: Micros): void {
    const fromMicros = this.#context.timeline.nowMicros
    this.#recovery = { fromMicros, limitMicros, crashes: new Map() }
    // A process may crash on what arrives when a partition or a pause has ended.
    if (this.supervisedHosts > 0) this.#watchFor(backoff.resetMicros)
  }

  /** Calls `done` once no process has crashed for a while. If that never happens, the run fails. */
  awaitCalm(done: () => void): void {
    const { timeline } = this.#context
    const leftMicros = this.#watchedUntilMicros - timeline.nowMicros
    if (leftMicros > 0) timeline.after(leftMicros, () => this.awaitCalm(done))
    else done()
  }

  #watchFor(micros: Micros): void {
    const untilMicros = this.#context.timeline.nowMicros + micros
    this.#watchedUntilMicros = Math.max(this.#watchedUntilMicros, untilMicros)
  }

  #isInCrashLoop(host: string, what: string, cause: FailureCause): boolean {
    const recovery = this.#recovery
    if (!recovery) return false
    const count = (recovery.crashes.get(host) ?? 0) + 1
    recovery.crashes.set(host, count)
    const micros = this.#context.timeline.nowMicros - recovery.fromMicros
    if (count < minCrashesInLoop || micros < recovery.limitMicros) return false
    const since = `in the ${secondsText(micros, { decimals: 0 })} since the faults ended`
    this.#context.keepsCrashing(
      host,
      `${what}, and has crashed ${pluralize(count, 'time')} ${since}`,
      cause,
    )
    return true
  }

  #nextDelayMicros(host: string): Micros {
    const { nowMicros } = this.#context.timeline
    const last = this.#restarts.get(host)
    const delayMicros =
      last && nowMicros - last.micros < backoff.resetMicros
        ? Math.min(2 * last.delayMicros, backoff.maxMicros)
        : backoff.firstMicros
    this.#restarts.set(host, { delayMicros, micros: nowMicros + delayMicros })
    return delayMicros
  }

  #endProcess(
    node: NodeUnderTest,
    what: string,
    cause: FailureCause,
    shutdown?: ProcessExit['shutdown'],
  ): void {
    const { timeline, trace, refresh, incidents } = this.#context
    const { name } = node
    const error = incidents.fatalErrorOf(node)
    this.exits.push({ node: name, atMicros: timeline.testMicros, what, cause, error, shutdown })
    this.#down.add(name)
    refresh(name)
    const words =
      cause.exitCode === undefined
        ? what.replace(/^was/, 'is')
        : `exits with code ${cause.exitCode}`
    trace.describe(name, shutdown === 'killed' ? `${words}, since its grace period is over` : words)
  }

  #restartAfter(host: string, micros: Micros, restarted: () => void): void {
    const { timeline, refresh } = this.#context
    this.#down.add(host)
    // What was about to be delivered to the old process must not reach the new one.
    timeline.after(Math.max(1, micros), () => {
      this.#down.delete(host)
      refresh(host)
      restarted()
    })
  }
}
