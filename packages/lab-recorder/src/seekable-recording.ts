import type { Micros } from '@quorate/protocol-api'
import type { Plan } from '@quorate/simulator/experiments'
import { FirstPass } from './first-pass.ts'
import { defaultEventsInWindow, Recorder, type RecorderOptions } from './recorder.ts'
import type { Recording } from './recording.ts'

/** Roughly how many times faster a run is when it is not recorded. */
const skippingSpeed = 8

/**
 * A recording whose windows can be requested in any order. The recorder skips forward to reach a later
 * window, and replays the run from the start to reach an earlier one.
 */
export class SeekableRecording {
  readonly firstPass: FirstPass
  readonly #plan: Plan
  readonly #options: RecorderOptions
  readonly #eventsInWindow: number
  #recorder: Recorder | undefined
  /** The start of the recorder's current window. */
  #fromMicros: Micros = 0

  constructor(plan: Plan, options: RecorderOptions = {}) {
    const { eventsInWindow = defaultEventsInWindow, playsOn } = options
    this.#options = options
    this.#plan = plan
    this.#eventsInWindow = eventsInWindow
    this.firstPass = new FirstPass(plan, eventsInWindow, playsOn)
  }

  /** The progress towards the window that contains this time, from 0 to 1. */
  shareDone(atMicros: Micros): number {
    const recordedMicros = this.#recorder?.experiment.world.nowMicros ?? 0
    const doneMicros = Math.min(atMicros, this.firstPass.nowMicros) + recordedMicros
    return Math.min(1, doneMicros / Math.max(1, 2 * atMicros))
  }

  /**
   * Does some of the work for the window that contains `atMicros`, or for the last window if the run ends
   * earlier.
   * @param maxEvents limits the call to about the time that recording this many events takes
   * @returns the window, or undefined if more calls are needed
   */
  advance(atMicros: Micros, maxEvents: number): Recording | undefined {
    const window = this.firstPass.windowAt(atMicros)
    if (window === undefined) {
      this.firstPass.advance(maxEvents * skippingSpeed)
      return undefined
    }
    if (!this.#recorder || atMicros < this.#fromMicros) {
      this.#recorder = new Recorder(this.#plan, this.#options)
      this.#fromMicros = 0
    }
    const recorder = this.#recorder
    const { world: simulator } = recorder.experiment
    // Record the previous window too, to learn when timers were set and who has voted.
    const ahead = (window - 1) * this.#eventsInWindow - simulator.trace.length
    if (ahead > 0 && !this.showsWholePast) {
      recorder.skip(Math.min(ahead, maxEvents * skippingSpeed))
      this.#fromMicros = simulator.nowMicros
      return undefined
    }
    if (!recorder.advance(maxEvents)) return undefined
    const recording = recorder.takeWindow()
    this.#fromMicros = recording.toMicros
    if (recording.isOver) this.rewind()
    return recording.isOver || atMicros < recording.toMicros ? recording : undefined
  }

  /** Frees the run's memory. The next request replays it from the start. */
  rewind(): void {
    this.#recorder = undefined
  }

  /** Blocks and ballots are drawn with their whole history, so the recorder cannot skip events. */
  get showsWholePast(): boolean {
    const { presentation } = this.#plan.protocol
    return Boolean(presentation?.chain ?? presentation?.ballot)
  }
}
