import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AsynchronousSystem, Coin, ScheduleEvent } from './asynchronous-system.ts'
import type { Configuration } from './configuration.ts'
import { isBivalent } from './initial-configurations.ts'
import type { Effort, LookAhead, Schedule, Witnesses } from './look-ahead.ts'

/** A part of the schedule that ends with a step of the process whose turn it is. */
export interface Stage {
  readonly process: NodeId
  /** The events that the adversary schedules first, to keep the configuration bivalent. */
  readonly before: Schedule
  /** The process's oldest waiting message or timer; undefined if there was none. */
  readonly event: ScheduleEvent | undefined
  /** The number of steps for which it had been waiting. */
  readonly waitedSteps: number
  /** The values that can still be decided after the stage. */
  readonly witnesses: Witnesses
}

/** The events that the adversary schedules, and their result. */
interface ChosenEvents {
  readonly before: Schedule
  readonly event: ScheduleEvent | undefined
  readonly witnesses: Witnesses
}

/**
 * The adversary of the theorem: a fair scheduler that keeps the configuration bivalent.
 *
 * It works in stages (Fischer, Lynch and Paterson 1985, theorem 1). The processes take turns, and each stage
 * ends with the oldest waiting message or timer of the process whose turn it is. So in an infinite schedule
 * every process takes infinitely many steps, and every message is received.
 *
 * Lemma 3 says which events must come before that last one. A bivalent configuration has a schedule that
 * decides 0 and one that decides 1. Follow the one whose value the event would rule out. Somewhere along it
 * there is a configuration in which the event rules out neither value.
 */
export class Adversary {
  readonly configuration: Configuration
  witnesses: Witnesses
  stages = 0
  received = 0
  /** The longest wait of any message before its delivery, and of any timer before it fired. */
  longestWaitSteps = 0
  longestTimerSteps = 0
  /** The schedule so far. */
  readonly history: ScheduleEvent[] = []
  readonly #system: AsynchronousSystem
  readonly #lookAhead: LookAhead
  /** The actual coin flips. */
  readonly #coin: Coin
  /** The coin flips that the adversary assumes. */
  readonly #supposedCoin: Coin

  constructor(
    system: AsynchronousSystem,
    lookAhead: LookAhead,
    start: { readonly configuration: Configuration; readonly witnesses: Witnesses },
    coins: { readonly real: Coin; readonly supposed: Coin },
  ) {
    this.#system = system
    this.#lookAhead = lookAhead
    this.#coin = coins.real
    this.#supposedCoin = coins.supposed
    this.configuration = start.configuration.copy()
    this.witnesses = start.witnesses
  }

  /**
   * Runs one more stage. The configuration is still bivalent if `isBivalent(stage.witnesses)`.
   * @param effort how hard to search for a bivalent successor
   * @returns undefined if none was found, in which case nothing has happened
   */
  extend(effort: Effort): Stage | undefined {
    const process = this.stages % this.#system.nodes.length
    const chosen = this.#choose(process, effort)
    return chosen && this.#execute(process, chosen)
  }

  /** Runs one stage without trying to stay bivalent. */
  extendFairly(): Stage {
    const process = this.stages % this.#system.nodes.length
    const [event] = this.#due(process)
    return this.#execute(process, { before: [], event, witnesses: this.witnesses })
  }

  /** A process's oldest waiting message and oldest armed timer. */
  #due(process: NodeId): ScheduleEvent[] {
    const { configuration } = this
    const message = this.#system.oldestMessage(configuration, process)
    const timer = this.#system.oldestTimer(configuration, process)
    const due = [message, timer].filter((event) => event !== undefined)
    const since = (event: ScheduleEvent) => this.#system.since(configuration, event)
    return due.sort((left, right) => since(left) - since(right))
  }

  #execute(process: NodeId, chosen: ChosenEvents): Stage {
    const { configuration } = this
    const before = chosen.before.filter((event) => this.#take(event))
    const sentAt = chosen.event && this.#system.since(configuration, chosen.event)
    const event = chosen.event && this.#take(chosen.event) ? chosen.event : undefined
    const waitedSteps = event && sentAt !== undefined ? configuration.steps - 1 - sentAt : 0
    this.stages += 1
    this.witnesses = this.#lookAhead.witnesses(configuration, 'quick', chosen.witnesses)
    return { process, before, event, waitedSteps, witnesses: this.witnesses }
  }

  /** @returns false if the event is not applicable, because a coin flip differed from the assumed one */
  #take(event: ScheduleEvent): boolean {
    const { configuration } = this
    if (!this.#system.isApplicable(configuration, event)) return false
    const waited = configuration.steps - this.#system.since(configuration, event)
    if (this.#system.isReceipt(event)) {
      this.received += 1
      this.longestWaitSteps = Math.max(this.longestWaitSteps, waited)
    } else this.longestTimerSteps = Math.max(this.longestTimerSteps, waited)
    this.history.push(event)
    this.#system.take(configuration, event, this.#coin)
    return true
  }

  #choose(process: NodeId, effort: Effort): ChosenEvents | undefined {
    const due = this.#due(process)
    const efforts: readonly Effort[] = effort === 'thorough' ? ['quick', 'thorough'] : ['quick']
    for (const how of efforts) {
      for (const event of due) {
        const chosen = this.#chooseAlong(event, how)
        if (chosen) return chosen
        // A timer may wait a little longer. A message must be received before younger ones.
        if (this.#system.isReceipt(event)) break
      }
    }
    if (due.some((event) => this.#system.isReceipt(event))) return undefined
    // A process for which no message waits may take a step that changes nothing.
    return { before: [], event: undefined, witnesses: this.witnesses }
  }

  /** Lemma 3, along the witnesses of both values. */
  #chooseAlong(event: ScheduleEvent, effort: Effort): ChosenEvents | undefined {
    for (const [value, witness] of this.witnesses.entries()) {
      const ahead = this.configuration.copy()
      for (let length = 0; ; length += 1) {
        // Both witnesses start at the same configuration, which is tried once.
        if (length > 0 || value === 0) {
          const witnesses = this.#witnessesAfter(ahead, event, length, effort)
          if (isBivalent(witnesses)) {
            return { before: witness?.slice(0, length) ?? [], event, witnesses }
          }
        }
        const next = witness?.[length]
        if (!next || this.#isSame(next, event)) break
        // The assumed coin flips may have changed since the witness was found.
        if (!this.#system.isApplicable(ahead, next)) break
        this.#system.take(ahead, next, this.#supposedCoin)
        if (!this.#system.isApplicable(ahead, event)) break
      }
    }
    return undefined
  }

  #witnessesAfter(
    ahead: Configuration,
    event: ScheduleEvent,
    length: number,
    effort: Effort,
  ): Witnesses {
    const after = ahead.copy()
    this.#system.take(after, event, this.#supposedCoin)
    const hints = this.witnesses.map((schedule) => schedule?.slice(length))
    return this.#lookAhead.witnesses(after, effort, [...hints, ...this.witnesses])
  }

  #isSame(left: ScheduleEvent, right: ScheduleEvent): boolean {
    return left.node === right.node && left.local === right.local
  }
}
