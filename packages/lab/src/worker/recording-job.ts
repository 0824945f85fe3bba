// By file, because the folder's index would add the model checker to the worker's first download.
import { type Outline, outlineOf } from '@quorate/lab-recorder/outline'
import { Recorder } from '@quorate/lab-recorder/recorder'
import { SeekableRecording } from '@quorate/lab-recorder/seekable-recording'
import type { Micros } from '@quorate/protocol-api'
import type { Plan } from '@quorate/simulator/experiments'
import { type CompressedWindow, compress } from './compressed-window.ts'
import type { RunUpdate } from './messages.ts'

const eventsPerSlice = 500
const firstPassEventsPerSlice = 5_000
/** Windows are sent in batches, because the page redraws its scrubber for each message. */
const windowsPerBatch = 32
/** A jump decompresses one window, so short windows make jumps faster. */
const eventsInShortWindow = 250

/**
 * Records one run in short slices, most urgent work first: the window that the page is waiting for, then
 * the verdict, then all windows of a long run in compressed form, so that the page can jump anywhere.
 */
export class RecordingJob {
  /** The time whose window the page is waiting for. */
  wantedMicros: Micros | undefined
  private readonly plan: Plan
  private readonly run: SeekableRecording
  private readonly send: (update: RunUpdate) => void
  private isOutcomeSent = false
  private bytesLeft: number
  private isCompressing = true
  private recorder: Recorder | undefined
  private outline: Outline | undefined
  private readonly batch: CompressedWindow[] = []

  constructor(plan: Plan, maxBytes: number, send: (update: RunUpdate) => void) {
    this.plan = plan
    this.run = new SeekableRecording(plan, { playsOn: true })
    this.bytesLeft = maxBytes
    this.send = send
  }

  get hasWork(): boolean {
    return this.wantedMicros !== undefined || !this.isOutcomeSent || this.isCompressing
  }

  async slice(): Promise<void> {
    if (this.wantedMicros !== undefined) this.seek(this.wantedMicros)
    else if (!this.isOutcomeSent) this.firstPass()
    else await this.compressNext()
  }

  private seek(atMicros: Micros): void {
    const recording = this.run.advance(atMicros, eventsPerSlice)
    if (!recording) return this.send({ kind: 'progress', share: this.run.shareDone(atMicros) })
    this.wantedMicros = undefined
    if (recording.fromMicros === 0 && recording.isOver) this.isCompressing = false
    this.send({ kind: 'window', recording })
  }

  private firstPass(): void {
    const { firstPass } = this.run
    firstPass.advance(firstPassEventsPerSlice)
    const { outcome, nowMicros } = firstPass
    if (!outcome)
      return this.send({ kind: 'progress', share: Math.min(1, nowMicros / this.plan.endMicros) })
    this.isOutcomeSent = true
    this.send({ kind: 'outcome', outcome })
  }

  /**
   * Each window starts with all nodes, blocks and ballots. If there are many, short windows would mostly
   * repeat them.
   */
  private get hasShortWindows(): boolean {
    const events = this.run.firstPass.outcome?.report.metrics.events ?? 0
    return events > 20_000 && this.plan.nodes <= 16 && !this.run.showsWholePast
  }

  private async compressNext(): Promise<void> {
    this.recorder ??= new Recorder(this.plan, {
      playsOn: true,
      ...(this.hasShortWindows && { eventsInWindow: eventsInShortWindow }),
    })
    if (!this.recorder.advance(eventsPerSlice)) return
    const recording = this.recorder.takeWindow()
    const window = await compress(recording)
    this.batch.push(window)
    this.outline = outlineOf(recording, this.run.firstPass.nowMicros, this.outline)
    this.bytesLeft -= window.bytes.byteLength
    this.isCompressing = !recording.isOver && this.bytesLeft > window.bytes.byteLength
    if (this.isCompressing && this.batch.length < windowsPerBatch) return
    this.send({ kind: 'compressed', windows: this.batch.splice(0), outline: this.outline })
    if (this.isCompressing) return
    this.recorder = undefined
    this.run.rewind()
  }
}
