import { type Micros, maxOf, microsPerSecond } from '@quorate/protocol-api'
import type { HolderReport } from '../../messages/holder-reports.ts'
import type { Leases } from '../../messages/workload.ts'
import type { Message } from '../message.ts'
import type { NodeUnderTest } from '../node-under-test.ts'
import type { HolderTrigger } from '../test-fault.ts'
import type { TestTrace } from '../test-trace.ts'
import type { Timeline } from '../timeline.ts'
import { ActionTraffic } from './action-traffic.ts'
import { GrantOrder } from './grant-order.ts'
import {
  type Action,
  acquisitionWords,
  type HolderViolation,
  type Moment,
  type ReportedHolder,
} from './holder-records.ts'
import { Leaders } from './leaders.ts'
import { MutualExclusion } from './mutual-exclusion.ts'
import { SessionLocks } from './session-locks.ts'
import { StaleActions } from './stale-actions.ts'
import { Stalls } from './stalls.ts'
import { TokenOrder } from './token-order.ts'

/** Without faults, two leaders may overlap for this long, or for a round trip if that takes longer. */
const handoverMicros = microsPerSecond

interface HoldersContext {
  readonly leases: Leases
  readonly hasNoFaults: boolean
  readonly timeline: Timeline
  readonly trace: TestTrace
  readonly nodes: ReadonlyMap<string, Pick<NodeUnderTest, 'runningSinceMicros'>>
  fire(trigger: HolderTrigger, host: string): void
  violated(violation: HolderViolation): void
}

/** An action whose outcome is not known yet. */
interface OpenAction {
  readonly holder: ReportedHolder
  begun?: Moment
  readonly traffic: ActionTraffic
  /** Whether its holder had been replaced when its first request arrived. */
  isStale?: boolean
}

/** What the current process of a host has reported, by the numbers that the process has given. */
interface Process {
  readonly holders: Map<number, ReportedHolder>
  readonly actions: Map<number, OpenAction>
}

/** The checks of one lock or election. */
interface Checks {
  readonly tokens: TokenOrder
  /** These date each action by its first request, and by its last. */
  readonly byFirst: MutualExclusion
  readonly byLast: MutualExclusion
  /** The first holder whose action has ended. */
  firstActor?: ReportedHolder
}

/** Follows who holds the locks of a system and who leads its elections, as the hosts report it. */
export class Holders {
  readonly counts = { locks: 0, elections: 0, tokens: 0, accepted: 0, refused: 0, takeovers: 0 }
  /** The host that has last acquired a lock, won an election, or set out to act. */
  latest: string | undefined
  lastLock: ReportedHolder | undefined
  /** By name. */
  readonly elections = new Map<string, Leaders>()
  /** The violation that has ended the run. */
  violation: HolderViolation | undefined
  /**
   * The violations after which the run goes on, at most one for each property. They often precede a graver one, such as
   * a token that is given twice, and a stored plan must still reach that one.
   */
  readonly deferred: HolderViolation[] = []
  /** What would be a violation if each action had its effect with its last request, and not with its first. */
  suspicion: HolderViolation | undefined
  /** Whether two holders of one name have acted. The actions of a single holder cannot conflict. */
  haveTwoActed = false
  readonly staleActions = new StaleActions()
  /** @internal */
  readonly sessionLocks = new SessionLocks()
  /** When the test ended its faults. */
  faultsEndedMicros: Micros = Number.POSITIVE_INFINITY
  readonly #context: HoldersContext
  readonly #checks = new Map<string, Checks>()
  readonly #stalls: Stalls
  readonly #grants: GrantOrder
  readonly #processes = new Map<string, Process>()
  #position = 0
  /** Whether the run has no faults, and no process has exited yet. */
  #isUndisturbed: boolean
  #maxLatencyMicros: Micros = 0

  constructor(context: HoldersContext) {
    this.#context = context
    const { lock, election } = context.leases
    this.#stalls = new Stalls(context.trace, lock?.leaseMicros ?? 0)
    const leaseMicros = Math.min(lock?.leaseMicros ?? Infinity, election?.leaseMicros ?? Infinity)
    this.#grants = new GrantOrder(this.#stalls, leaseMicros)
    this.#isUndisturbed = context.hasNoFaults
  }

  get leases(): Leases {
    return this.#context.leases
  }

  /** The longest time for which two running hosts have both led one election. */
  get maxOverlapMicros(): Micros {
    return maxOf(
      [...this.elections.values()].map((one) => one.maxOverlapMicros),
      0,
    )
  }

  get isLockAcquiredAgain(): boolean {
    return this.lastLock !== undefined && this.lastLock.acquired.micros >= this.faultsEndedMicros
  }

  /** Whether all that must eventually hold does so now. */
  get hasSettled(): boolean {
    const { lock, election } = this.leases
    const elections = [...this.elections.values()]
    const haveLeaders =
      elections.length > 0 &&
      elections.every((one) => one.current.length === 1 && one.isStable(this.faultsEndedMicros))
    return (!election || haveLeaders) && (!lock?.isEventuallyAcquired || this.isLockAcquiredAgain)
  }

  /** One for each lock and each election. */
  get tokenOrders(): TokenOrder[] {
    return [...this.#checks.values()].map(({ tokens }) => tokens)
  }

  /** Whether a fault may have stalled the holder of a lock past its lease, or ended its session, before this action arrived. */
  isAfterStall(action: Action): boolean {
    const { holder } = action
    return (
      !holder.isLeader && (this.sessionLocks.hasLostSession(holder) || this.#stalls.explain(action))
    )
  }

  note(host: string, report: HolderReport): void {
    const process: Process = this.#processes.get(host) ?? { holders: new Map(), actions: new Map() }
    this.#processes.set(host, process)
    if ('name' in report) {
      const { type, name, token } = report
      const leaders = this.elections.get(name)
      const leader = leaders?.current.find((one) => one.host === host)
      // Some libraries announce a leader again at each renewal.
      if (
        type === 'elected' &&
        leader &&
        leader === leaders?.last &&
        leader.token?.toString() === token
      )
        return void process.holders.set(report.holder, leader)
      const holder = {
        host,
        isLeader: type === 'elected',
        name,
        token: token === undefined ? undefined : BigInt(token),
        acquired: this.#now(host),
      }
      process.holders.set(report.holder, holder)
      return this.#acquired(holder)
    }
    const holder = process.holders.get(report.holder) as ReportedHolder
    if (report.type !== 'stepped-down') return this.#noteAction(process, holder, report)
    this.#context.trace.mark(host, `steps down from '${holder.name}'`)
    this.elections.get(holder.name)?.steppedDown(holder)
  }

  dataArrived(message: Pick<Message, 'from' | 'dest' | 'sentMicros' | 'segment'>): void {
    const { from, dest, sentMicros, segment } = message
    const { testMicros } = this.#context.timeline
    this.#maxLatencyMicros = Math.max(this.#maxLatencyMicros, testMicros - sentMicros)
    this.#stalls.dataArrived(from, dest)
    this.sessionLocks.dataArrived(dest, segment?.sql)
    this.#grants.dataArrived(sentMicros, testMicros)
    for (const action of this.#processes.get(from)?.actions.values() ?? []) {
      if (!action.begun || segment?.sql?.kind === 'preparation') continue
      action.isStale ??= this.staleActions.isReplaced(action.holder)
      action.traffic.requestArrived(dest, this.#now(from))
    }
    for (const { traffic } of this.#processes.get(dest)?.actions.values() ?? [])
      traffic.replyArrived(from, sentMicros, testMicros)
  }

  /** @param hasExited whether the process has ended by itself */
  crashed(host: string, hasExited = false): void {
    if (this.#context.timeline.hasBegun) this.#isUndisturbed = false
    this.#processes.delete(host)
    this.#grants.crashed(host, this.#position)
    for (const leaders of this.elections.values()) leaders.crashed(host, hasExited)
  }

  #acquired(holder: ReportedHolder): void {
    const { counts } = this
    const { host, name, isLeader, token } = holder
    this.#context.trace.mark(host, `has ${acquisitionWords(holder)}`)
    counts[isLeader ? 'elections' : 'locks'] += 1
    if (token !== undefined) counts.tokens += 1
    this.sessionLocks.acquired(holder)
    if (isLeader && this.#hasStalledLeader(name)) counts.takeovers += 1
    if (!this.#isUnfenced(holder)) this.staleActions.acquired(holder)
    this.#stalls.acquired(host)
    if (isLeader) this.#leadersOf(name).elected(holder)
    else this.lastLock = holder
    if (token !== undefined) this.#checkToken(holder)
    this.#fire('acquired', host)
  }

  #checkToken(holder: ReportedHolder): void {
    const { tokens } = this.#checksOf(holder)
    const repetition = tokens.acquired(holder)
    if (repetition) return this.#violate(repetition)
    const bound = this.#grants.boundOf(holder, tokens.isRepeated(holder), this.#isUndisturbed)
    if (bound) this.#defer(tokens.compare(holder, bound.position, bound.proof))
  }

  #lasted(leader: ReportedHolder): void {
    const proof = `${leader.host} then led for more than two leases, so its grant was the later one`
    this.#defer(this.#checksOf(leader).tokens.compare(leader, leader.acquired.position, proof))
  }

  #isUnfenced({ isLeader }: ReportedHolder): boolean {
    return !isLeader && this.leases.lock?.isUnfenced === true
  }

  #hasStalledLeader(name: string): boolean {
    const { current = [], last } = this.elections.get(name) ?? {}
    const isPaused = ({ host }: ReportedHolder) =>
      this.#context.nodes.get(host)?.runningSinceMicros === undefined
    return current.some(isPaused) || (last !== undefined && this.sessionLocks.hasLostSession(last))
  }

  #noteAction(
    { actions }: Process,
    holder: ReportedHolder,
    { type, action: number, doubtfulResult }: Extract<HolderReport, { action: number }>,
  ): void {
    const { host, name } = holder
    const isFenced = !this.#isUnfenced(holder)
    if (type === 'acting') {
      actions.set(number, { holder, traffic: new ActionTraffic() })
      if (isFenced && this.staleActions.acting(holder)) this.#fire('untested-action', host)
      return this.#fire('acting', host)
    }
    const open = actions.get(number) as OpenAction
    const now = this.#now(host)
    if (type === 'begun') {
      open.begun = now
      return this.#context.trace.mark(host, `begins to act as the holder of '${name}'`)
    }
    actions.delete(number)
    const { firstRequest, lastRequest } = open.traffic
    this.counts[type === 'accepted' ? type : 'refused'] += 1
    const checks = this.#checksOf(holder)
    checks.firstActor ??= holder
    this.haveTwoActed ||= checks.firstActor !== holder
    this.#context.trace.mark(
      host,
      `learns that its action ${type === 'failed' ? 'has' : 'was'} ${type}`,
    )
    // The database refuses an action on an ended session by resetting its connection, which is no reply.
    const isStale =
      (open.isStale && lastRequest) ||
      (this.sessionLocks.hasLostSession(holder) && this.staleActions.isReplaced(holder))
    if (type !== 'accepted' && isFenced && isStale) this.staleActions.refused(holder)
    if (type !== 'accepted') return
    const action = {
      holder,
      begun: open.begun ?? now,
      from: firstRequest ?? now,
      to: now,
      doubtfulResult,
    }
    this.#accepted(action, { ...action, from: lastRequest ?? action.from })
  }

  /** @param byLastRequest the same action, if it had its effect with its last request */
  #accepted(action: Action, byLastRequest: Action): void {
    const { holder } = action
    const { byFirst, byLast } = this.#checksOf(holder)
    const isChecked = (one: Action) => !(this.#isUnfenced(holder) && this.isAfterStall(one))
    const violation = isChecked(action) ? byFirst.accepted(action) : undefined
    const isReportedLate = violation?.actions.some(
      ({ to }) => to.position < holder.acquired.position,
    )
    if (violation && isReportedLate) this.#defer(violation)
    else this.#violate(violation)
    if (isChecked(byLastRequest)) this.suspicion ??= byLast.accepted(byLastRequest)
  }

  /** The fault strikes after the host's step. */
  #fire(trigger: HolderTrigger, host: string): void {
    this.#context.timeline.after(0, () => {
      this.latest = host
      this.#context.fire(trigger, host)
    })
  }

  #violate(violation: HolderViolation | undefined): void {
    if (!violation || this.violation) return
    this.violation = violation
    this.#context.violated(violation)
  }

  #defer(violation: HolderViolation | undefined): void {
    if (violation && !this.deferred.some(({ property }) => property === violation.property))
      this.deferred.push(violation)
  }

  #checksOf({ isLeader, name }: ReportedHolder): Checks {
    const key = `${isLeader} ${name}`
    const checks = this.#checks.get(key) ?? {
      tokens: new TokenOrder(),
      byFirst: new MutualExclusion(),
      byLast: new MutualExclusion(),
    }
    this.#checks.set(key, checks)
    return checks
  }

  #leadersOf(name: string): Leaders {
    const { timeline, nodes, leases } = this.#context
    const leaseMicros = leases.election?.leaseMicros ?? 0
    const leaders =
      this.elections.get(name) ??
      new Leaders({
        timeline,
        nodes,
        leaseMicros,
        maxHandoverMicros: () =>
          this.#isUndisturbed ? Math.max(handoverMicros, 2 * this.#maxLatencyMicros) : Infinity,
        violated: (one) => this.#violate(one),
        overlapped: (one) => this.#defer(one),
        lasted: (leader) => this.#lasted(leader),
      })
    this.elections.set(name, leaders)
    return leaders
  }

  #now(host: string): Moment {
    const { timeline, trace } = this.#context
    return { position: this.#position++, micros: timeline.testMicros, event: trace.latestOf(host) }
  }
}
