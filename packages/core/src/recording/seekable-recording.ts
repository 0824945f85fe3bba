import type { Plan } from '../experiments/index.ts'
import type { Micros } from '../model/index.ts'
import { defaultEventsInWindow, Recorder, type RecorderOptions } from './recorder.ts'
import type { Recording } from './recording.ts'
import { Survey } from './survey.ts'

/** To run without filming is about this many times faster. */
const skippingSpeed = 8

/**
 * A run whose windows can be asked for in any order. The camera skips ahead to a later window. For an earlier
 * one the run is done again from its start.
 */
export class SeekableRecording {
  readonly survey: Survey
  readonly #plan: Plan
  readonly #eventsInWindow: number
  #recorder: Recorder | undefined
  /** Where the camera's window begins. */
  #fromMicros: Micros = 0

  constructor(plan: Plan, { eventsInWindow = defaultEventsInWindow }: RecorderOptions = {}) {
    this.#plan = plan
    this.#eventsInWindow = eventsInWindow
    this.survey = new Survey(plan, eventsInWindow)
  }

  /** How far the work on the window with this moment is, from 0 to 1. */
  shareDone(atMicros: Micros): number {
    const recordedMicros = this.#recorder?.experiment.world.nowMicros ?? 0
    const doneMicros = Math.min(atMicros, this.survey.nowMicros) + recordedMicros
    return Math.min(1, doneMicros / Math.max(1, 2 * atMicros))
  }

  /**
   * Works on the window that has a moment, or on the last one if the run ends before.
   * @param maxEvents it returns after the time that so many take to film
   * @returns undefined until the window is there
   */
  advance(atMicros: Micros, maxEvents: number): Recording | undefined {
    const window = this.survey.windowAt(atMicros)
    if (window === undefined) {
      this.survey.advance(maxEvents * skippingSpeed)
      return undefined
    }
    if (!this.#recorder || atMicros < this.#fromMicros) {
      this.#recorder = new Recorder(this.#plan, { eventsInWindow: this.#eventsInWindow })
      this.#fromMicros = 0
    }
    const recorder = this.#recorder
    const { world } = recorder.experiment
    // The window before is filmed too, to learn when timers were set and who has voted.
    const ahead = (window - 1) * this.#eventsInWindow - world.trace.length
    if (ahead > 0 && !this.showsWholePast) {
      recorder.skip(Math.min(ahead, maxEvents * skippingSpeed))
      this.#fromMicros = world.nowMicros
      return undefined
    }
    if (!recorder.advance(maxEvents)) return undefined
    const film = recorder.film()
    this.#fromMicros = film.toMicros
    if (film.isOver) this.rewind()
    return film.isOver || atMicros < film.toMicros ? film : undefined
  }

  /** Frees the memory of the run so far. The next window is filmed from the start. */
  rewind(): void {
    this.#recorder = undefined
  }

  /** Blocks and ballots are drawn with their whole past, so the camera must see all of it. */
  get showsWholePast(): boolean {
    const { presentation } = this.#plan.protocol
    return Boolean(presentation?.chain ?? presentation?.ballot)
  }
}
