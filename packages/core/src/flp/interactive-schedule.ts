import { Random } from '../base/random.ts'
import type { NodeId, Protocol } from '../model/index.ts'
import { Adversary } from './adversary.ts'
import { AsynchronousSystem, noCoin, type ScheduleEvent } from './asynchronous-system.ts'
import type { Configuration } from './configuration.ts'
import { LookAhead, type Schedule, type Witnesses } from './look-ahead.ts'

const maxAttemptSteps = 40

/** An event that the scheduler may choose next. */
export interface NextEvent extends ScheduleEvent {
  /** The sender of the message; undefined for a timeout. */
  readonly from: NodeId | undefined
  readonly waitedSteps: number
  /** The values for which a deciding run was found after this event. */
  readonly possibleValues: readonly number[]
}

/** A run of the asynchronous model in which a person is the scheduler. The values are 0 and 1. */
export class InteractiveSchedule {
  readonly #system: AsynchronousSystem
  readonly #lookAhead: LookAhead
  readonly #adversary: Adversary

  /** @param proposals each node's value */
  constructor(protocol: Protocol, proposals: readonly number[]) {
    this.#system = new AsynchronousSystem({
      protocol,
      nodeClass: protocol.node,
      nodes: proposals.length,
      values: ['0', '1'],
    })
    this.#lookAhead = new LookAhead(this.#system, noCoin, new Random(1))
    const configuration = this.#system.initial(proposals, noCoin)
    const witnesses = this.#witnessesOf(configuration)
    const coins = { real: noCoin, supposed: noCoin }
    this.#adversary = new Adversary(
      this.#system,
      this.#lookAhead,
      { configuration, witnesses },
      coins,
    )
  }

  get configuration(): Pick<Configuration, 'proposals' | 'decisions' | 'steps'> {
    return this.#adversary.configuration
  }

  /** The values for which a deciding run was found from here. */
  get possibleValues(): number[] {
    return valuesOf(this.#adversary.witnesses)
  }

  /** How many messages wait for a node. */
  inboxSize(node: NodeId): number {
    return this.#inbox(node).length
  }

  /** The oldest messages that wait for a node, and then its oldest timer. */
  nextEvents(node: NodeId, maxMessages: number): NextEvent[] {
    const system = this.#system
    const { configuration } = this.#adversary
    const described = (event: ScheduleEvent, from?: NodeId): NextEvent => {
      const after = configuration.copy()
      system.take(after, event, noCoin)
      return {
        ...event,
        from,
        waitedSteps: configuration.steps - system.since(configuration, event),
        possibleValues: valuesOf(this.#witnessesOf(after)),
      }
    }
    const receipts = this.#inbox(node)
      .slice(0, maxMessages)
      .map((message) => described(system.receipt(message), system.from(message)))
    const timer = system.oldestTimer(configuration, node)
    return timer ? [...receipts, described(timer)] : receipts
  }

  take(event: ScheduleEvent): void {
    const adversary = this.#adversary
    this.#system.take(adversary.configuration, event, noCoin)
    adversary.witnesses = this.#witnessesOf(adversary.configuration)
  }

  /**
   * Lets the adversary of the proof schedule one stage. It keeps both values possible if it can, and otherwise
   * takes the oldest event of the node whose turn it is.
   */
  playAdversary(): void {
    const adversary = this.#adversary
    const isBivalent = this.possibleValues.length === 2
    if (!(isBivalent && adversary.extend('thorough'))) adversary.extendFairly()
    adversary.witnesses = this.#witnessesOf(adversary.configuration, adversary.witnesses)
  }

  /** A person takes a missing witness for an impossibility, so this tries more than the adversary does. */
  #witnessesOf(
    configuration: Configuration,
    known: readonly (Schedule | undefined)[] = [],
  ): Witnesses {
    const { nodes } = this.#system
    const fresh = nodes.flatMap((node) =>
      nodes.map((silent) => this.#freshAttempt(configuration, node, silent)),
    )
    return this.#lookAhead.witnesses(configuration, 'quick', [...known, ...fresh])
  }

  /** A schedule in which one node times out and starts anew, while another node and all older messages wait. */
  #freshAttempt(configuration: Configuration, node: NodeId, silent: NodeId): Schedule {
    const system = this.#system
    const ahead = configuration.copy()
    const schedule: ScheduleEvent[] = []
    while (node !== silent && ahead.decision === undefined && schedule.length < maxAttemptSteps) {
      const message = ahead.messages.find(
        (waiting, i) =>
          (ahead.sentAt[i] as number) > configuration.steps && system.to(waiting) !== silent,
      )
      const event =
        message === undefined ? system.oldestTimer(ahead, node) : system.receipt(message)
      if (event === undefined) break
      system.take(ahead, event, noCoin)
      schedule.push(event)
    }
    return schedule
  }

  #inbox(node: NodeId): number[] {
    return this.#adversary.configuration.messages.filter(
      (message) => this.#system.to(message) === node,
    )
  }
}

function valuesOf(witnesses: Witnesses): number[] {
  return [0, 1].filter((value) => witnesses[value] !== undefined)
}
