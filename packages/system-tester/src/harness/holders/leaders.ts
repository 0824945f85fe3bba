import { timeSpan } from '@quorate/primitives/quantity'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { NodeUnderTest } from '../node-under-test.ts'
import type { Timeline, Timer } from '../timeline.ts'
import {
  acquisitionWords,
  type HolderViolation,
  type ReportedHolder,
  timeOf,
} from './holder-records.ts'

export const oldLeaderStepsDown = 'a replaced leader steps down'

/**
 * A host that is running can tell from its own clock that its lease has ended. Some libraries only give up after twice
 * the lease, so two leaders may overlap for this many leases.
 */
const maxOverlapLeases = 2
const pollMicros = 100_000
/** A lease that was granted during the faults ends at most a lease later. The service then needs time to notice that. */
const settlingMarginMicros = 5 * microsPerSecond

interface LeadersContext {
  readonly timeline: Timeline
  readonly nodes: ReadonlyMap<string, Pick<NodeUnderTest, 'runningSinceMicros'>>
  readonly leaseMicros: Micros
  /** How long two leaders may overlap if no fault is to blame; Infinity if one may be. */
  maxHandoverMicros(): Micros
  violated(violation: HolderViolation): void
  /** Two leaders have overlapped for longer than a handover takes. */
  overlapped(violation: HolderViolation): void
  /** A leader has run for longer than a replaced leader may, so no earlier report can have been of a later grant. */
  lasted(holder: ReportedHolder): void
}

/** The hosts that believe that they lead one election. */
export class Leaders {
  /** By host, in the order of their elections. */
  readonly #leaders = new Map<string, ReportedHolder>()
  /** The longest time for which two running hosts have both led. */
  maxOverlapMicros: Micros = 0
  last: ReportedHolder | undefined
  /** How often another host has succeeded a leader that had to step down, because no fault had killed it. */
  replacements = 0
  /** By host: since when it leads, on the timeline's own clock. */
  readonly #electedMicros = new Map<string, Micros>()
  readonly #context: LeadersContext
  #changedMicros: Micros = 0
  #isLastKilled = false
  #poll: Timer | undefined

  constructor(context: LeadersContext) {
    this.#context = context
  }

  get current(): ReportedHolder[] {
    return [...this.#leaders.values()]
  }

  /** Whether the same hosts have led since then, for longer than any earlier lease can have lasted. */
  isStable(sinceMicros: Micros): boolean {
    const { timeline, leaseMicros } = this.#context
    const micros = timeline.testMicros - Math.max(sinceMicros, this.#changedMicros)
    return micros >= leaseMicros + settlingMarginMicros
  }

  /** A host that is elected again with another token stays a leader since its first election. */
  elected(holder: ReportedHolder): void {
    if (!this.#leaders.has(holder.host)) {
      this.#changedMicros = holder.acquired.micros
      this.#electedMicros.set(holder.host, this.#context.timeline.nowMicros)
    }
    this.#leaders.set(holder.host, holder)
    if (this.last && this.last.host !== holder.host && !this.#isLastKilled) this.replacements += 1
    this.last = holder
    this.#isLastKilled = false
    if (holder.token !== undefined) this.#awaitLasting(holder, this.#context.timeline.nowMicros)
    if (!this.#poll) this.#checkOverlap()
  }

  steppedDown(holder: ReportedHolder): void {
    if (this.#leaders.get(holder.host) === holder) this.#forget(holder.host)
  }

  /** @param hasExited whether the process has ended by itself, which counts as stepping down */
  crashed(host: string, hasExited: boolean): void {
    if (!hasExited && this.last?.host === host && this.#leaders.has(host)) this.#isLastKilled = true
    this.#forget(host)
  }

  #forget(host: string): void {
    if (this.#leaders.delete(host)) this.#changedMicros = this.#context.timeline.testMicros
    this.#electedMicros.delete(host)
  }

  #awaitLasting(holder: ReportedHolder, electedMicros: Micros): void {
    const { timeline, nodes, leaseMicros, lasted } = this.#context
    if (this.#leaders.get(holder.host) !== holder) return
    const runningMicros = nodes.get(holder.host)?.runningSinceMicros ?? timeline.nowMicros
    const limitMicros = Math.max(electedMicros, runningMicros) + maxOverlapLeases * leaseMicros
    if (timeline.nowMicros > limitMicros) return lasted(holder)
    const waitMicros = limitMicros + pollMicros - timeline.nowMicros
    timeline.after(waitMicros, () => this.#awaitLasting(holder, electedMicros))
  }

  #checkOverlap(): void {
    const { timeline, nodes, leaseMicros, maxHandoverMicros, violated, overlapped } = this.#context
    this.#poll = undefined
    if (this.#leaders.size < 2) return
    const running = [...this.#electedMicros].flatMap(([host, electedMicros]) => {
      const runningMicros = nodes.get(host)?.runningSinceMicros
      return runningMicros === undefined
        ? []
        : { host, sinceMicros: Math.max(electedMicros, runningMicros) }
    })
    const pair = running.sort((one, other) => one.sinceMicros - other.sinceMicros).slice(0, 2)
    const micros = pair[1] ? timeline.nowMicros - pair[1].sinceMicros : 0
    this.maxOverlapMicros = Math.max(this.maxOverlapMicros, micros)
    const violation = (limit: string): HolderViolation => {
      const holders = this.current.filter((one) => pair.some(({ host }) => host === one.host))
      const [first, second] = holders as [ReportedHolder, ReportedHolder]
      return {
        property: oldLeaderStepsDown,
        host: second.host,
        why: `${acquisitionWords(second)} at ${timeOf(second.acquired)}, and ${first.host} had won it at ${timeOf(first.acquired)}. Both still led at ${timeOf({ micros: timeline.testMicros })}, after running side by side for more than ${limit}`,
        holders,
        actions: [],
      }
    }
    if (micros > maxOverlapLeases * leaseMicros)
      return violated(violation(`${maxOverlapLeases} leases of ${timeSpan(leaseMicros)}`))
    if (micros > maxHandoverMicros()) {
      const limit = `${timeSpan(maxHandoverMicros())} without any fault`
      overlapped({ ...violation(limit), endMicros: timeline.testMicros })
    }
    this.#poll = timeline.after(pollMicros, () => this.#checkOverlap())
  }
}
