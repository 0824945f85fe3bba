import { Random } from '../../base/random.ts'
import { type Micros, microsPerSecond } from '../../model/index.ts'
import type { HistoryEvent, Invocation } from '../protocol/workload.ts'
import { type FinalParts, recoveryLimitMicros } from './final-rounds.ts'
import { type TestPlan, withoutFaults } from './plan.ts'

// The final requests may all be reads, and a server that never writes again answers those. So a run ends with fresh
// requests of each type. No property sees them, since a further write could hide a lost one.

/** How the fresh requests of one type have gone. */
export interface Attempts {
  count: number
  successes: number
}

/** What a control run repeats without faults. */
export interface Control {
  /** By type: how many attempts have failed after the faults, without any success. */
  readonly failures: ReadonlyMap<string, number>
  readonly rounds: number
}

/** Each round chooses among this many requests, so a type that the workload draws less often may be left out. */
const drawsPerRound = 1_000
/** A type may depend on the others, as a pop depends on a push. So later rounds also repeat the types that have worked. */
const requestsPerRound = { ofFailing: 12, ofWorking: 6 }
const maxWaitMicros = 30 * microsPerSecond
/** The most that chance may explain, if a type is to be blamed. */
const maxChance = 1e-5

/** Sends fresh requests after the faults, until each type has succeeded or the time for the recovery is up. */
export class FreshRequests {
  /** By type. It is empty until the first round has begun. */
  readonly attempts = new Map<string, Attempts>()
  /** A type that fails after the faults, although it works in the control run. */
  blamed: { readonly type: string; readonly control: Attempts } | undefined
  readonly #run: FinalParts
  /** By type: puts the latest attempt back into the history. */
  readonly #latest = new Map<string, () => void>()
  #rounds = 0
  #isOver = false
  #before: Pick<TestPlan, 'requests' | 'endMicros'> | undefined

  constructor(run: FinalParts) {
    this.#run = run
  }

  get hasBegun(): boolean {
    return this.#before !== undefined
  }

  get failingTypes(): string[] {
    return [...this.attempts].flatMap(([type, { successes }]) => (successes > 0 ? [] : type))
  }

  /**
   * A type may fail by design, as when the stock is sold out. This plan tells: it has the same requests at the same times,
   * but no faults.
   */
  get controlPlan(): TestPlan | undefined {
    const { plan } = this.#run
    const types = this.failingTypes
    if (types.length === 0 || !this.#isOver) return undefined
    const failures = new Map(types.map((type) => [type, this.attempts.get(type)?.count ?? 0]))
    return { ...withoutFaults(plan), ...this.#before, control: { failures, rounds: this.#rounds } }
  }

  /** Takes the outcome of the control run. */
  compareWith(control: FreshRequests): void {
    const type = control.#workingSuspect()
    if (type === undefined) return
    this.blamed = { type, control: control.attempts.get(type) as Attempts }
    this.#latest.get(type)?.()
  }

  send(done: () => void): void {
    const { timeline, clients, workload, plan } = this.#run
    const { settings, seed } = plan
    this.#before = { requests: [...clients.sent], endMicros: timeline.testMicros }
    clients.ignoreLateReplies()
    const next = workload.generator(settings, new Random(seed).split('workload'))
    const draw = (length: number) => Array.from({ length }, () => next(0))
    // The workload may count its ids, so this goes on where the plan's requests have ended.
    draw(Math.ceil(1.2 * settings.rate * settings.timeLimitSeconds))
    const endMicros = timeline.nowMicros + recoveryLimitMicros(this.#run)
    const round = (waitMicros: Micros) =>
      this.#sendRound(draw(drawsPerRound), () => {
        this.#isOver = plan.control
          ? this.#rounds >= plan.control.rounds || this.#workingSuspect() !== undefined
          : this.failingTypes.length === 0 || timeline.nowMicros >= endMicros
        if (this.#isOver) done()
        else timeline.after(waitMicros, () => round(Math.min(2 * waitMicros, maxWaitMicros)))
      })
    round(microsPerSecond)
  }

  #sendRound(drawn: readonly Invocation[], done: () => void): void {
    const { clients, plan } = this.#run
    const isFirst = this.#rounds++ === 0
    if (isFirst) for (const { f } of drawn) this.attempts.set(f, { count: 0, successes: 0 })
    const failing = [...(plan.control?.failures.keys() ?? this.failingTypes)]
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

  /** In a control run: a type that has failed after the faults, and succeeds here too often for chance. */
  #workingSuspect(): string | undefined {
    const suspects = [...(this.#run.plan.control?.failures ?? [])]
    return suspects.find(([type, failures]) => {
      const attempts = this.attempts.get(type)
      return attempts !== undefined && chanceOf(attempts, failures) <= maxChance
    })?.[0]
  }
}

/** Fisher's exact test: the chance that all successes fall to the control run, if the faults make no difference. */
function chanceOf({ count, successes }: Attempts, failures: number): number {
  let chance = 1
  for (let i = 0; i < successes; i += 1) chance *= (count - i) / (count + failures - i)
  return chance
}
