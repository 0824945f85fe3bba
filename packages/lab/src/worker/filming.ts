import type { Plan } from '@quorate/core/experiments'
import type { Micros } from '@quorate/core/model'
import { type Outline, outlineOf, Recorder, SeekableRecording } from '@quorate/core/recording'
import { type PackedFilm, packed } from '../packed-film.ts'
import type { FilmNews } from './messages.ts'

const eventsPerSlice = 500
const surveyedPerSlice = 5_000
/** Windows are sent in batches, because the page redraws its scrubber for each message. */
const windowsPerBatch = 32
/** A jump decompresses one window, so short windows make jumps faster. */
const eventsInShortWindow = 250

/**
 * Records one run in short slices, most urgent work first: the window that the page is waiting for, then
 * the verdict, then all windows of a long run in compressed form, so that the page can jump anywhere.
 */
export class Filming {
  /** The time whose window the page is waiting for. */
  wantedMicros: Micros | undefined
  private readonly plan: Plan
  private readonly run: SeekableRecording
  private readonly tell: (news: FilmNews) => void
  private isOutcomeTold = false
  private bytesLeft: number
  private isPacking = true
  private recorder: Recorder | undefined
  private outline: Outline | undefined
  private readonly batch: PackedFilm[] = []

  constructor(plan: Plan, maxBytes: number, tell: (news: FilmNews) => void) {
    this.plan = plan
    this.run = new SeekableRecording(plan)
    this.bytesLeft = maxBytes
    this.tell = tell
  }

  get hasWork(): boolean {
    return this.wantedMicros !== undefined || !this.isOutcomeTold || this.isPacking
  }

  async slice(): Promise<void> {
    if (this.wantedMicros !== undefined) this.seek(this.wantedMicros)
    else if (!this.isOutcomeTold) this.survey()
    else await this.pack()
  }

  private seek(atMicros: Micros): void {
    const film = this.run.advance(atMicros, eventsPerSlice)
    if (!film) return this.tell({ kind: 'progress', share: this.run.shareDone(atMicros) })
    this.wantedMicros = undefined
    if (film.fromMicros === 0 && film.isOver) this.isPacking = false
    this.tell({ kind: 'window', film })
  }

  private survey(): void {
    const { survey } = this.run
    survey.advance(surveyedPerSlice)
    const { outcome, nowMicros } = survey
    if (!outcome)
      return this.tell({ kind: 'progress', share: Math.min(1, nowMicros / this.plan.endMicros) })
    this.isOutcomeTold = true
    this.tell({ kind: 'outcome', outcome })
  }

  /**
   * Each window starts with all nodes, blocks and ballots. If there are many, short windows would mostly
   * repeat them.
   */
  private get hasShortWindows(): boolean {
    const events = this.run.survey.outcome?.report.metrics.events ?? 0
    return events > 20_000 && this.plan.nodes <= 16 && !this.run.showsWholePast
  }

  private async pack(): Promise<void> {
    this.recorder ??= new Recorder(
      this.plan,
      this.hasShortWindows ? { eventsInWindow: eventsInShortWindow } : {},
    )
    if (!this.recorder.advance(eventsPerSlice)) return
    const film = this.recorder.film()
    const window = await packed(film)
    this.batch.push(window)
    this.outline = outlineOf(film, this.run.survey.nowMicros, this.outline)
    this.bytesLeft -= window.bytes.byteLength
    this.isPacking = !film.isOver && this.bytesLeft > window.bytes.byteLength
    if (this.isPacking && this.batch.length < windowsPerBatch) return
    this.tell({ kind: 'packed', windows: this.batch.splice(0), outline: this.outline })
    if (this.isPacking) return
    this.recorder = undefined
    this.run.rewind()
  }
}
