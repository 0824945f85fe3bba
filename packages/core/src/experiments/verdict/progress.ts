import type { Micros } from '../../model/index.ts'
import { formatDuration } from '../../simulator/faults/units.ts'
import type { PropertyReport } from '../report.ts'

/** The disruption that must end before progress is required, as messages name it. */
export type Disruption = 'the start' | 'the last fault' | 'the network became timely'

/** The time within which a protocol must serve every client again, unless its timeouts need longer. */
export const defaultProgressBoundMicros = 60_000_000

/** A liveness property, and who must make progress. */
export interface Liveness {
  readonly property: 'progress' | 'termination'
  readonly all: number
  /** Their name in messages: `clients`. */
  readonly some: string
  /** The symptom, as messages describe it: `had no answer`. */
  readonly symptom: string
}

/**
 * The liveness check of a run: once the faults are over, every client gets a reply within a bound. It applies
 * only if enough nodes are up and the network is timely.
 */
export class Progress {
  /** When the faults are over; progress counts from then. */
  sinceMicros: Micros
  private markedAtMicros: Micros | undefined
  private disruption: Disruption
  private readonly boundMicros: Micros

  constructor(
    sinceMicros: Micros,
    disruption: Disruption,
    boundMicros = defaultProgressBoundMicros,
  ) {
    this.sinceMicros = sinceMicros
    this.boundMicros = boundMicros
    this.disruption = disruption
  }

  /** Adds a fault that ends at this time. Returns false if others end no earlier. */
  postpone(untilMicros: Micros): boolean {
    if (untilMicros <= this.sinceMicros) return false
    this.sinceMicros = untilMicros
    this.disruption = 'the last fault'
    this.markedAtMicros = undefined
    return true
  }

  get marked(): boolean {
    return this.markedAtMicros !== undefined
  }

  mark(nowMicros: Micros): void {
    this.markedAtMicros = nowMicros
  }

  get deadlineMicros(): Micros {
    return (this.markedAtMicros ?? this.sinceMicros) + this.boundMicros
  }

  /**
   * @param waiting how many have made no progress since the mark
   * @param who clients that wait for a reply, or nodes that wait for a decision
   * @param obstacle why progress cannot be required, if it cannot
   */
  report(
    waiting: number,
    who: Liveness,
    nowMicros: Micros,
    obstacle: string | undefined,
  ): PropertyReport {
    const { all, some, symptom } = who
    const property = { name: who.property, kind: 'liveness' } as const
    if (waiting === 0) return { ...property, held: true }
    if (obstacle !== undefined) return { ...property, held: false, undecided: obstacle }
    if (!this.marked || nowMicros < this.deadlineMicros) {
      const undecided = this.marked
        ? `the run ended too soon after ${this.disruption}: ${waiting} of ${all} ${some} ${symptom}`
        : `the run ended before ${this.disruption}`
      return { ...property, held: false, undecided }
    }
    const message = `${waiting} of ${all} ${some} ${symptom} within ${formatDuration(this.boundMicros)} after ${this.disruption}`
    return { ...property, held: false, witness: { message, nodes: [], events: [] } }
  }
}
