import type { Micros, NodeId } from '../../model/index.ts'
import type { Step } from './step.ts'

/**
 * The list of the steps that a run follows: these messages and answers arrive, these timers go off,
 * and nothing else. What is not listed is withheld:
 * - a message or an answer is still on its way when the run ends. Where nothing bounds the time
 *   that a message may take, that is a run of the model like any other. Safety must hold in it;
 *   liveness cannot be demanded.
 * - a timer has not gone off yet, as if its process had not been scheduled for so long. No timer
 *   goes off before it is due.
 *
 * The random numbers that nodes draw are listed too. One that is not listed is 0. Any value would
 * be valid; but with the least one, a timer with a random delay is due by the time at which it is
 * listed to go off, whatever was drawn originally.
 *
 * So taking a step off the list removes that step and what it alone caused, and leaves the rest as
 * it was: no latency is drawn, and no other message changes its name.
 */
export class Schedule {
  /**
   * What arrives, by the time at which it was sent. Most messages are not listed, which their time
   * alone tells.
   */
  private readonly sendings = new Map<Micros, JournalMessage[]>()
  private readonly timeouts = new Map<string, Micros[]>()
  /** The numbers that each step is still to draw. */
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
    what: Pick<JournalMessage, 'kind' | 'from' | 'to'>,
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
   * When the copies of one message, or of one answer, arrive: none where it is withheld.
   * @param sentMicros the time of the step that sent it
   * @param leavesMicros when it leaves its sender: it does not arrive before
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

  /** What a node draws next in its step at this time. */
  draw(node: NodeId, atMicros: Micros): number {
    if (this.draws.size === 0) return 0
    return this.draws.get(drawName(node, atMicros))?.shift() ?? 0
  }

  /** When a node's timer is to go off, in order. */
  timeoutsOf(node: NodeId, timer: string): readonly Micros[] {
    return this.timeouts.get(timerName(node, timer)) ?? nothing
  }
}

/** The kind of what goes to a client. */
const answerKind = 'answer'
const nothing: readonly never[] = []

/** The listed arrivals of the messages of one kind that are sent on one link at one time. */
interface JournalMessage {
  readonly kind: string
  readonly from: NodeId
  readonly to: number
  /** How many were sent so far. */
  sent: number
  readonly arrivals: { readonly nth: number; readonly takesMicros: Micros }[]
}

function isSame(sending: JournalMessage, kind: string, from: NodeId, to: number): boolean {
  return sending.from === from && sending.to === to && sending.kind === kind
}

function drawName(node: NodeId, atMicros: Micros): string {
  return `${node} ${atMicros}`
}

function timerName(node: NodeId, timer: string): string {
  return `${timer} ${node}`
}
