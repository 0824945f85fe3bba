import { type Micros, type Moment, microsPerSecond, type NodeId } from '@quorate/protocol-api'
import { type DetectorParameters, type FailureDetector, tickMicros } from '../failure-detector.ts'

/** One process's suspicions of another, as seen by an observer. */
export interface Opinion {
  suspected: boolean
  /** Every time that it began to suspect the other. */
  readonly begun: Moment[]
}

/** When the current suspicion began, or undefined if there is none. */
export function suspectedSince({ suspected, begun }: Opinion): Micros | undefined {
  return suspected ? begun.at(-1)?.timeMicros : undefined
}

/** The number of suspicions that were revoked. */
export function mistakesOf({ suspected, begun }: Opinion): number {
  return begun.length - (suspected ? 1 : 0)
}

/** Tracks suspicions and crashes with their times, for the detector's checkers. */
export class Suspicions {
  /** For each crashed process: the event and time of its crash. */
  readonly crashes = new Map<NodeId, Moment>()
  /** Since when each process is up. */
  private readonly startedAt: Micros[]
  private readonly opinions: Opinion[][]
  private readonly nodes: readonly NodeId[]

  constructor(nodes: readonly NodeId[]) {
    this.nodes = nodes
    this.startedAt = nodes.map(() => 0)
    this.opinions = nodes.map(() => nodes.map(noOpinion))
  }

  of(p: NodeId, q: NodeId): Opinion {
    return this.opinions[p]?.[q] as Opinion
  }

  startOf(p: NodeId): Micros {
    return this.startedAt[p] as Micros
  }

  /**
   * A process has taken a step.
   * @returns the processes that it newly suspects
   */
  stepped(p: NodeId, { suspects }: FailureDetector, { event, timeMicros }: Moment): NodeId[] {
    const suspected: NodeId[] = []
    for (const q of this.nodes) {
      const opinion = this.of(p, q)
      if (suspects.has(q) === opinion.suspected) continue
      opinion.suspected = !opinion.suspected
      if (!opinion.suspected) continue
      opinion.begun.push({ event, timeMicros })
      suspected.push(q)
    }
    return suspected
  }

  crashed(id: NodeId, { event, timeMicros }: Moment): void {
    this.crashes.set(id, { event, timeMicros })
  }

  /**
   * A process has restarted, which the model does not allow. It has lost its state, and suspecting it was no
   * mistake.
   */
  restarted(id: NodeId, { timeMicros }: Moment): void {
    this.crashes.delete(id)
    this.startedAt[id] = timeMicros
    this.opinions[id] = this.nodes.map(noOpinion)
  }
}

function noOpinion(): Opinion {
  return { suspected: false, begun: [] }
}

/**
 * What "eventually" and "there is a time after which" mean in a run: this long after the last fault. By then
 * delayed messages have arrived, and timeouts have grown to what the network takes, by one tick with each
 * mistake.
 */
export function graceMicros(parameters: DetectorParameters): Micros {
  return 3 * microsPerSecond + 20 * parameters.heartbeatTicks * tickMicros(parameters)
}
