import { Random } from '@quorate/primitives/random'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { HistoryEvent, Invocation } from '../messages/workload.ts'
import { type Attempts, type Before, controlPlans, differs } from './control-runs.ts'
import { type FinalParts, recoveryLimitMicros } from './final-rounds.ts'
import type { SystemTestPlan } from './system-test-plan.ts'

// The final requests may all be reads, and a server that never writes again answers those. So a run ends with fresh
// requests of each type. No property sees them, since a further write could hide a lost one.

interface Comparison {
  readonly type: string
  /** Its attempts in the last control run. */
  readonly control: Attempts
  readonly isBlamed: boolean
}

/** Each round chooses among this many requests, so a type that the workload draws less often may be left out. */
const drawsPerRound = 1_000
/** A type may depend on the others, as a pop depends on a push. So later rounds also repeat the types that have worked. */
const requestsPerRound = { ofFailing: 25, ofWorking: 6 }
const maxWaitMicros = 30 * microsPerSecond
/** A request that hangs ends its client's round, and fewer attempts than this could all fail by chance. */
const minRounds = 8

/** Sends fresh requests after the faults, until each type has succeeded or the time for the recovery is up. */
export class FreshRequests {
  /** By type. It is empty until the first round has begun. */
  readonly attempts = new Map<string, Attempts>()
  /** What the control runs have shown about a type that has failed in all its attempts. */
  comparison: Comparison | undefined
  readonly #run: FinalParts
  /** By type: puts the latest attempt back into the history. */
  readonly #latest = new Map<string, () => void>()
  #rounds = 0
  #isOver = false
  #before: Before | undefined

  constructor(run: FinalParts) {
    this.#run = run
  }

  get hasBegun(): boolean {
    return this.#before !== undefined
  }

  get failingTypes(): string[] {
    return [...this.attempts].flatMap(([type, { successes }]) => (successes > 0 ? [] : type))
  }

  get isBlamed(): boolean {
    return this.comparison?.isBlamed ?? false
  }

  /**
   * Finds out whether a type that has failed in all its attempts works without the faults.
   * @param runPlan runs a control, and returns its attempts
   */
  async compareWithControls(
    runPlan: (plan: SystemTestPlan) => Promise<FreshRequests>,
  ): Promise<void> {
    if (!this.#isOver || !this.#before) return
    for (const type of this.failingTypes) {
      const control = { type, failures: this.attempts.get(type)?.count ?? 0, rounds: this.#rounds }
      for (const plan of controlPlans(this.#run, this.#before, control)) {
        const attempts = (await runPlan(plan)).attempts.get(type) ?? { count: 0, successes: 0 }
        this.comparison = { type, control: attempts, isBlamed: differs(attempts, control) }
        if (!this.isBlamed) break
      }
      if (this.isBlamed) return this.#latest.get(type)?.()
    }
  }

  send(done: () => void): void {
    const { timeline, clients, workload, plan } = this.#run
    const { settings, seed } = plan
    this.#before = { sent: [...clients.sent], endMicros: timeline.testMicros }
    clients.ignoreLateReplies()
    const draw = drawer(workload.generator(settings, new Random(seed).split('workload')))
    // The workload may count its ids, so this goes on where the plan's requests have ended.
    draw(Math.ceil(1.2 * settings.rate * settings.timeLimitSeconds))
    const { control } = plan
    const endMicros = timeline.nowMicros + recoveryLimitMicros(this.#run)
    const round = (waitMicros: Micros) =>
      this.#sendRound(draw(drawsPerRound), () => {
        const isLate = timeline.nowMicros >= endMicros && this.#rounds >= minRounds
        this.#isOver = control
          ? this.#rounds >= control.rounds || differs(this.attempts.get(control.type), control)
          : this.failingTypes.length === 0 || isLate
        if (this.#isOver) done()
        else timeline.after(waitMicros, () => round(Math.min(2 * waitMicros, maxWaitMicros)))
      })
    round(microsPerSecond)
  }

  #sendRound(drawn: readonly Invocation[], done: () => void): void {
    const { clients, plan } = this.#run
    const isFirst = this.#rounds++ === 0
    if (isFirst) for (const { f } of drawn) this.attempts.set(f, { count: 0, successes: 0 })
    const failing = plan.control ? [plan.control.type] : this.failingTypes
    const counts = new Map<string, number>()
    const chosen = drawn.filter(({ f }) => {
      const count = (counts.get(f) ?? 0) + 1
      counts.set(f, count)
      const { ofFailing, ofWorking } = requestsPerRound
      return count <= (isFirst ? 1 : failing.includes(f) ? ofFailing : ofWorking)
    })
    clients.sendUnrecorded(chosen, (operations) => {
      for (const { completion, record } of operations) this.#count(completion, record)
      done()
    })
  }

  #count({ f, type }: HistoryEvent, record: () => void): void {
    const attempts = this.attempts.get(f)
    if (!attempts) return
    attempts.count += 1
    if (type === 'ok') attempts.successes += 1
    this.#latest.set(f, record)
  }
}

/** A workload may have only so many requests, and throw or return nothing after them. Its last ones are then repeated. */
function drawer(next: (client: number) => Invocation): (count: number) => Invocation[] {
  let latest: Invocation[] = []
  return (count) => {
    const drawn: Invocation[] = []
    try {
      while (drawn.length < count) drawn.push(next(0))
    } catch {
      if (drawn.length === 0) return latest
    }
    latest = drawn
    return drawn
  }
}
