import type { Micros } from '@quorate/protocol-api'
import { Experiment, type Plan, type RunReport } from '@quorate/simulator/experiments'
import type { MissedFault } from '@quorate/simulator/experiments/verdict/missed-faults'
import { explicitFaultsOf } from '@quorate/simulator/shrinking/explicit-scenario'
import type { LatencyRange } from '@quorate/simulator/simulation'
import { formatFault } from '@quorate/simulator/simulation/faults/fault-spec'
import { whyMissed } from '@quorate/simulator/simulation/faults/missed-fault'
import type { RecordedVerdict } from './recording.ts'
import { verdictsAtEnd } from './verdicts.ts'

/** The results of a complete run. */
export interface Outcome {
  readonly report: RunReport
  readonly endMicros: Micros
  /** Set if the run played on after a violation: the time at which the violation ended the reported run. */
  readonly stoppedMicros?: Micros
  readonly verdicts: readonly RecordedVerdict[]
  readonly missedFaults: readonly MissedFault[]
  readonly latency: readonly LatencyRange[]
  /** The faults that took effect, with the nodes that they hit, in the syntax of `--fault`. */
  readonly faults: readonly string[]
  /** The number of decisions over time. It is sampled in a long run. */
  readonly growth: readonly { readonly atMicros: Micros; readonly decisions: number }[]
}

const maxSamples = 1_000

/** Simulates a run without recording it, to learn quickly how it ends and when each window starts. */
export class FirstPass {
  /** Undefined until the run is over. */
  outcome: Outcome | undefined
  /** The virtual time that the pass has reached. */
  nowMicros: Micros = 0
  /** Released at the end, because a long run holds a lot of memory. */
  #experiment: Experiment | undefined
  readonly #eventsInWindow: number
  readonly #windowStarts: Micros[] = [0]
  readonly #playsOn: boolean
  /** The outcome at a violation, while the run plays on. */
  #stopped: Outcome | undefined
  #growth = [{ atMicros: 0, decisions: 0 }]
  #decisionsPerSample = 1

  constructor(plan: Plan, eventsInWindow: number, playsOn = false) {
    this.#playsOn = playsOn
    this.#experiment = new Experiment(plan, { recordTrace: true })
    this.#eventsInWindow = eventsInWindow
  }

  /** Advances by about this many events or, once the run is over, works on the verdict. */
  advance(events: number): void {
    const experiment = this.#experiment
    if (!experiment) return
    const { world: simulator } = experiment
    for (let done = 0; done < events && !experiment.isOver; done += 1) {
      experiment.advance(1)
      this.nowMicros = simulator.nowMicros
      while (simulator.trace.length >= this.#windowStarts.length * this.#eventsInWindow)
        this.#windowStarts.push(simulator.nowMicros)
      this.#sample(experiment.clusterDecisions)
    }
    if (!experiment.isOver || !experiment.decide()) return
    const stopped = this.#stopped
    const outcome = stopped
      ? {
          ...stopped,
          endMicros: simulator.nowMicros,
          stoppedMicros: stopped.endMicros,
          missedFaults: experiment.missedFaults,
        }
      : this.#outcomeOf(experiment)
    if (this.#playsOn && experiment.playOn()) {
      this.#stopped = outcome
      return
    }
    this.#experiment = undefined
    this.outcome = outcome
  }

  #outcomeOf(experiment: Experiment): Outcome {
    const { world: simulator } = experiment
    const struck = experiment.faults.injected.filter((fault) => whyMissed(fault) === undefined)
    return {
      report: { ...experiment.report(0) },
      endMicros: simulator.nowMicros,
      verdicts: verdictsAtEnd(experiment),
      missedFaults: experiment.missedFaults,
      latency: experiment.latency.ranges(),
      faults: explicitFaultsOf(experiment, struck).map(formatFault),
      growth: [
        ...this.#growth,
        { atMicros: simulator.nowMicros, decisions: experiment.clusterDecisions },
      ],
    }
  }

  /** The index of the window that contains this time; undefined until the pass has got that far. */
  windowAt(atMicros: Micros): number | undefined {
    if (!this.outcome && this.nowMicros <= atMicros) return undefined
    return this.#windowStarts.findLastIndex((start) => start <= atMicros)
  }

  #sample(decisions: number): void {
    if (decisions < (this.#growth.at(-1)?.decisions ?? 0) + this.#decisionsPerSample) return
    this.#growth.push({ atMicros: this.nowMicros, decisions })
    if (this.#growth.length < maxSamples) return
    this.#growth = this.#growth.filter((_, index) => index % 2 === 0)
    this.#decisionsPerSample *= 2
  }
}
