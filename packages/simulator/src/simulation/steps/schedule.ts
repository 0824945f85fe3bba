import type { Micros, NodeId } from '@quorate/protocol-api'
import type { Step } from './step.ts'

/**
 * The list of steps that a run follows: these messages and replies arrive, these timers fire, and nothing
 * else happens. Anything that is not listed is withheld:
 * - A message or a reply is still in flight when the run ends. If message delays are unbounded, that is a
 *   valid run of the model. Safety must hold in it, but liveness cannot be required.
 *   Only a node's message to itself always arrives. A step for it merely sets the time.
 * - A timer has not fired yet, as if its process had not been scheduled. No timer fires before it is due.
 *
 * The random numbers that nodes draw are listed too, and an unlisted one is 0. Any value would be valid. But
 * with the smallest, a timer with a random delay is due by its listed time, whatever was drawn originally.
 *
 * So removing a step from the list removes only that step and its consequences: no latency is redrawn, and no
 * other message changes its name.
 */
export class Schedule {
  /** The listed arrivals, by send time. Most messages are not listed, and their time alone shows that. */
  private readonly sendings = new Map<Micros, ListedArrivals[]>()
  private readonly timeouts = new Map<string, Micros[]>()
  /** The random numbers that each step has yet to draw. */
  private readonly draws = new Map<string, number[]>()

  constructor(steps: readonly Step[]) {
    for (const step of steps) {
      switch (step.kind) {
        case 'ask':
          break // The workload sends requests.
        case 'deliver':
          this.list(step, { kind: step.message, from: step.from, to: step.to })
          break
        case 'answer':
          this.list(step, { kind: answerKind, from: step.from, to: step.client })
          break
        case 'draw':
          this.draws.set(drawName(step.node, step.atMicros), [...step.values])
          break
        case 'timeout': {
          const name = timerName(step.node, step.timer)
          const others = this.timeouts.get(name)
          if (others) others.push(step.atMicros)
          else this.timeouts.set(name, [step.atMicros])
        }
      }
    }
    for (const times of this.timeouts.values()) times.sort((left, right) => left - right)
  }

  private list(
    { sentMicros, takesMicros, nth }: Extract<Step, { readonly kind: 'deliver' | 'answer' }>,
    what: Pick<ListedArrivals, 'kind' | 'from' | 'to'>,
  ): void {
    const ofTime = this.sendings.get(sentMicros) ?? []
    this.sendings.set(sentMicros, ofTime)
    let sending = ofTime.find((other) => isSame(other, what.kind, what.from, what.to))
    if (!sending) {
      sending = { ...what, sent: 0, arrivals: [] }
      ofTime.push(sending)
    }
    sending.arrivals.push({ nth, takesMicros })
  }

  /**
   * The arrival times of the copies of a message or reply; empty if it is withheld.
   * @param sentMicros the time of the step that sent it
   * @param leavesMicros the time at which it leaves its sender, and the earliest possible arrival
   */
  arrivals(
    kind: string,
    from: NodeId,
    to: number,
    sentMicros: Micros,
    leavesMicros: Micros,
  ): readonly Micros[] {
    for (const sending of this.sendings.get(sentMicros) ?? nothing) {
      if (!isSame(sending, kind, from, to)) continue
      sending.sent++
      return sending.arrivals
        .filter(({ nth }) => nth === sending.sent)
        .map(({ takesMicros }) => Math.max(leavesMicros, sentMicros + takesMicros))
    }
    return nothing
  }

  /** The next random number of a node's step at this time. */
  draw(node: NodeId, atMicros: Micros): number {
    if (this.draws.size === 0) return 0
    return this.draws.get(drawName(node, atMicros))?.shift() ?? 0
  }

  /** The times at which a node's timer fires, in order. */
  timeoutsOf(node: NodeId, timer: string): readonly Micros[] {
    return this.timeouts.get(timerName(node, timer)) ?? nothing
  }
}

/** The kind of a reply to a client. */
const answerKind = 'answer'
const nothing: readonly never[] = []

/** The listed arrivals of the messages of one kind that are sent on one link at one time. */
interface ListedArrivals {
  readonly kind: string
  readonly from: NodeId
  readonly to: number
  /** The number of messages sent so far. */
  sent: number
  readonly arrivals: { readonly nth: number; readonly takesMicros: Micros }[]
}

function isSame(sending: ListedArrivals, kind: string, from: NodeId, to: number): boolean {
  return sending.from === from && sending.to === to && sending.kind === kind
}

function drawName(node: NodeId, atMicros: Micros): string {
  return `${node} ${atMicros}`
}

function timerName(node: NodeId, timer: string): string {
  return `${timer} ${node}`
}
