import type { Random } from '@quorate/primitives/random'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import {
  type AsynchronousSystem,
  type Coin,
  SafetyViolation,
  type ScheduleEvent,
} from './asynchronous-system.ts'
import type { Configuration } from './configuration.ts'

export type Schedule = readonly ScheduleEvent[]

/**
 * For each of the two values, a schedule after which some process has decided it; undefined if none was
 * found. If both exist, the configuration is certainly bivalent. One alone proves nothing about the other
 * value.
 */
export type Witnesses = readonly [Schedule | undefined, Schedule | undefined]

/** A scheduling policy for continuing a run. */
interface Policy {
  /** The processes that take steps. The others are silent, as if they had crashed. */
  readonly participants: readonly NodeId[]
  /** Whose timers fire first, once no message is left. */
  readonly favoured: NodeId
  /** Messages from and to the favoured process go before all others. */
  readonly star: boolean
  /** Only the timers of the favoured process fire. */
  readonly alone: boolean
}

const stepsPerNode = 60

/** The number of random schedules to try after the policies. */
const randomRuns = { quick: 12, thorough: 150 } as const
export type Effort = keyof typeof randomRuns

/**
 * Estimates the valency of a configuration by continuing the run in different ways until some process
 * decides. A schedule that it finds is a witness, which can be replayed. One that it does not find may still
 * exist.
 */
export class LookAhead {
  readonly #system: AsynchronousSystem
  readonly #coin: Coin
  readonly #random: Random
  readonly #limit: number
  #policies: readonly Policy[]
  /** All processes take steps, and the oldest event goes first. */
  readonly #fair: Policy

  /** @param coin the assumed coin flips */
  constructor(system: AsynchronousSystem, coin: Coin, random: Random) {
    this.#system = system
    this.#coin = coin
    this.#random = random
    this.#limit = stepsPerNode * system.nodes.length
    this.#policies = policiesFor(system)
    this.#fair = { participants: system.nodes, favoured: 0, star: false, alone: false }
  }

  /**
   * @param hints schedules that decided from a configuration nearby, and may do so from here
   */
  witnesses(
    configuration: Configuration,
    effort: Effort,
    hints: readonly (Schedule | undefined)[] = [],
  ): Witnesses {
    const found: [Schedule | undefined, Schedule | undefined] = [undefined, undefined]
    const decision = configuration.decision
    if (decision !== undefined) {
      found[decision] = []
      return found
    }
    const isComplete = (run: Run | undefined): boolean => {
      if (run) found[run.value] ??= run.schedule
      return found[0] !== undefined && found[1] !== undefined
    }
    for (const hint of hints) {
      if (hint && isComplete(this.#follow(configuration, hint))) return found
    }
    for (const [index, policy] of this.#policies.entries()) {
      const known = found[0] ?? found[1]
      const run = this.#run(configuration, (ahead) => this.#next(ahead, policy))
      const complete = isComplete(run)
      // The next configuration will be similar, so the policy that worked is tried first.
      if (complete && known) this.#policies = [policy, ...this.#policies.toSpliced(index, 1)]
      if (complete) return found
    }
    for (let i = 0; i < randomRuns[effort]; i += 1) {
      if (isComplete(this.#run(configuration, (ahead) => this.#anyNext(ahead)))) return found
    }
    return found
  }

  /** Applies those events of a schedule that are still applicable, in order. */
  #follow(configuration: Configuration, hint: Schedule): Run | undefined {
    let at = 0
    return this.#run(configuration, (ahead) => {
      while (at < hint.length) {
        const event = hint[at] as ScheduleEvent
        at += 1
        if (this.#system.isApplicable(ahead, event)) return event
      }
      return undefined
    })
  }

  #run(
    configuration: Configuration,
    next: (ahead: Configuration) => ScheduleEvent | undefined,
  ): Run | undefined {
    const ahead = configuration.copy()
    const schedule: ScheduleEvent[] = []
    while (schedule.length < this.#limit) {
      const event = next(ahead)
      if (!event) return undefined
      schedule.push(event)
      this.#take(ahead, schedule)
      const { decision } = ahead
      if (decision !== undefined) return { schedule, value: decision }
    }
    return undefined
  }

  /** Takes the last step of a schedule. */
  #take(ahead: Configuration, schedule: Schedule): void {
    try {
      this.#system.take(ahead, schedule.at(-1) as ScheduleEvent, this.#coin)
    } catch (error) {
      if (error instanceof SafetyViolation) error.schedule = [...schedule, ...error.schedule]
      throw error
    }
  }

  /**
   * Applies a witness and continues fairly, until every process has decided, no event is applicable, or a
   * limit is reached.
   * @throws SafetyViolation if two processes decide differently
   */
  toTheEnd(configuration: Configuration, witness: Schedule): void {
    const ahead = configuration.copy()
    const schedule: ScheduleEvent[] = []
    const policy = this.#fair
    for (let step = 0; step < witness.length + this.#limit; step += 1) {
      if (!ahead.decisions.includes(undefined)) return
      const event = witness[step] ?? this.#next(ahead, policy)
      if (!event || !this.#system.isApplicable(ahead, event)) return
      schedule.push(event)
      this.#take(ahead, schedule)
    }
  }

  #next(ahead: Configuration, policy: Policy): ScheduleEvent | undefined {
    const system = this.#system
    const { participants, favoured, star, alone } = policy
    let first: number | undefined
    for (const message of ahead.messages) {
      const [from, to] = [system.from(message), system.to(message)]
      if (!participants.includes(from) || !participants.includes(to)) continue
      first ??= message
      if (!star) break
      if (from === favoured || to === favoured) return system.receipt(message)
    }
    if (first !== undefined) return system.receipt(first)
    const own = system.oldestTimer(ahead, favoured)
    if (alone) return own
    let oldest = own
    for (const node of participants) {
      const timer = system.oldestTimer(ahead, node)
      if (!timer) continue
      if (!oldest || system.since(ahead, timer) < system.since(ahead, oldest)) oldest = timer
    }
    return oldest
  }

  /** Picks a random message or timer, with a bias towards messages. */
  #anyNext(ahead: Configuration): ScheduleEvent | undefined {
    const { messages } = ahead
    if (messages.length > 0 && this.#random.bernoulli(0.9)) {
      return this.#system.receipt(this.#random.pick(messages))
    }
    const timers = this.#system.nodes.flatMap((node) => this.#system.oldestTimer(ahead, node) ?? [])
    if (timers.length > 0) return this.#random.pick(timers)
    return messages.length > 0 ? this.#system.receipt(this.#random.pick(messages)) : undefined
  }
}

interface Run {
  readonly schedule: Schedule
  readonly value: number
}

/**
 * Policies for all processes, and for all but one as if it had crashed. Each delivers messages by age, or
 * favours one process.
 */
function policiesFor({ nodes, hasTimers }: AsynchronousSystem): Policy[] {
  const groups = [nodes, ...nodes.map((silent) => nodes.filter((node) => node !== silent))]
  const starAlone = [true, false].flatMap((star) => [true, false].map((alone) => ({ star, alone })))
  return groups.flatMap((participants) => {
    const starred = participants.flatMap((favoured) =>
      starAlone.map((how) => ({ participants, favoured, ...how })),
    )
    // Without timers, a process can only be favoured by its messages.
    const [favoured = 0] = participants
    const first = { participants, favoured, star: false, alone: false }
    return hasTimers ? starred : [first, ...starred.filter(({ star, alone }) => star && !alone)]
  })
}
