import { batch, computed, signal } from '@preact/signals'
import {
  emptyRecording,
  type Outcome,
  type RecordedVerdict,
  type Recording,
} from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import { errorText } from '../error-text.ts'
import type { SettingText } from '../setting-texts.ts'
import { hasMoment } from '../ui/recording-at.ts'
import { type CompressedWindow, decompress } from '../worker/compressed-window.ts'
import type { WindowRequest, WorkerMessage } from '../worker/messages.ts'
import { Player } from './player.ts'
import { doTask, startWorker } from './workers.ts'

/** The memory limit for the compressed windows of all runs on the page. It is enough for a million events. */
const maxCompressedBytes = 64_000_000

/** Explaining a run simulates it three times, which would take too long for a longer run. */
const maxExplainedEvents = 200_000

export const explanationTab = 'Explanation'

/** A run on the page. It has a worker record the run, and gives its player the window that contains the cursor. */
export class Run {
  readonly player: Player
  /** Whether the player has a recording, of this run or of the previous one. */
  readonly isReady = signal(false)
  /** Whether the page is waiting for the worker to record a window. */
  readonly isBusy = signal(false)
  /** The progress of the worker's current job, from 0 to 1. */
  readonly share = signal(0)
  /** Why the scenario cannot be run. */
  readonly refusal = signal<string | undefined>(undefined)
  readonly outcome = signal<Outcome | undefined>(undefined)
  /** Whether the worker has recorded all that it will: the whole run, or as much as fits in memory. */
  readonly isRecorded = signal(true)
  /** The windows of a long run, in order. */
  recordedWindows: readonly CompressedWindow[] = []
  /** The explanation of the violation, or why there is none. Undefined until `explain` has finished. */
  readonly explained = signal<
    { readonly explanation?: Explanation; readonly error?: string } | undefined
  >(undefined)
  /** Whether there is an explanation, or `explain` can get one. A saved run has no worker. */
  readonly isExplainable = computed(() => {
    const outcome = this.outcome.value
    const isViolatedAndShort =
      outcome?.verdicts.some(isViolated) && outcome.report.metrics.events <= maxExplainedEvents
    return this.explained.value !== undefined || Boolean(isViolatedAndShort && this.worker)
  })
  /** The title of the chosen tab. Empty for the first tab. */
  readonly tab = signal('')

  private readonly maxBytes: number
  private worker: Worker | undefined
  private number = 0
  private settings: readonly SettingText[] = []
  private isDecompressing = false
  private explaining: { readonly done: Promise<void>; readonly cancel: () => void } | undefined
  /** Whether the player still has the previous run's recording. */
  private isStale = false
  /** The cursor position that was chosen automatically. It may be chosen again until the user moves the cursor. */
  private suggestedMicros: Micros | undefined

  /** @param runsOnPage how many runs share the page's memory */
  constructor(player = new Player(), runsOnPage = 1) {
    this.player = player
    this.maxBytes = maxCompressedBytes / runsOnPage
    this.player.onOutside = () => void this.followCursor()
  }

  /** Records a scenario, and shows the given time or else the first interesting event. */
  start(settings: readonly SettingText[], atMicros: Micros | undefined): void {
    this.number += 1
    this.settings = settings
    this.recordedWindows = []
    this.isStale = true
    this.explaining?.cancel()
    this.explaining = undefined
    this.suggestedMicros = atMicros === undefined ? 0 : undefined
    batch(() => {
      this.player.pause()
      this.player.cursorMicros.value = atMicros ?? 0
      this.outcome.value = undefined
      this.explained.value = undefined
      this.refusal.value = undefined
      this.isRecorded.value = false
      this.share.value = 0
      this.requestWindow()
    })
  }

  /** Shows an existing recording, without a worker. */
  show(recording: Recording, atMicros = startOf(recording)): void {
    batch(() => {
      this.player.show(recording, atMicros)
      this.isReady.value = true
      if (!recording.explanation) return
      this.explained.value = { explanation: recording.explanation }
      this.tab.value = explanationTab
    })
  }

  /** Has a worker explain the violation, once for each run. */
  async explain(): Promise<void> {
    const scenario = this.outcome.peek()?.report.scenario
    if (!scenario || this.explained.peek() || !this.isExplainable.peek()) return
    if (!this.explaining) {
      const controller = new AbortController()
      const done = doTask('explain', scenario, controller.signal).then(
        (explanation) => {
          this.explained.value = { explanation }
        },
        (error) => {
          this.explained.value = { error: errorText(error) }
        },
      )
      this.explaining = { done, cancel: () => controller.abort() }
    }
    await this.explaining.done
  }

  /** Shows nothing until the next recording arrives. */
  clear(): void {
    batch(() => {
      this.isReady.value = false
      this.player.forgetRun()
      this.player.show(emptyRecording)
    })
  }

  /** Resolves when the requested window has arrived. */
  async windowReady(): Promise<void> {
    let stop = () => {}
    await new Promise<void>((resolve) => {
      stop = this.isBusy.subscribe((isBusy) => isBusy || resolve())
    })
    stop()
  }

  close(): void {
    this.player.pause()
    this.worker?.terminate()
    this.explaining?.cancel()
  }

  private requestWindow(): void {
    const { number: run, settings, maxBytes } = this
    if (!this.worker) {
      this.worker = startWorker((message) => this.refuse(message))
      this.worker.onmessage = ({ data }) => batch(() => this.receive(data))
    }
    this.isBusy.value = true
    const atMicros = this.player.cursorMicros.peek()
    this.worker.postMessage({ run, settings, atMicros, maxBytes } satisfies WindowRequest)
  }

  private async followCursor(): Promise<void> {
    const { player, number } = this
    const now = player.cursorMicros.peek()
    if (this.isDecompressing || hasMoment(player.recording.peek(), now)) return
    const window = this.recordedWindows.find((one) => hasMoment(one, now))
    if (!window) return this.requestWindow()
    this.isDecompressing = true
    const recording = await decompress(window)
    this.isDecompressing = false
    if (number === this.number) player.show(recording)
    // The cursor may have moved on meanwhile.
    await this.followCursor()
  }

  private receive(answer: WorkerMessage): void {
    if (answer.run !== this.number) return
    switch (answer.kind) {
      case 'progress':
        this.share.value = Math.round(answer.share * 100) / 100
        return
      case 'window':
        return this.onWindow(answer.recording)
      case 'outcome':
        return this.onOutcome(answer.outcome)
      case 'compressed':
        this.recordedWindows = [...this.recordedWindows, ...answer.windows]
        this.player.recordedPart.value = {
          outline: answer.outline,
          toMicros: this.recordedWindows.at(-1)?.toMicros ?? 0,
        }
        return
      case 'recorded':
        this.isRecorded.value = true
        return
      case 'refused':
        return this.refuse(answer.message)
    }
  }

  private onWindow(recording: Recording): void {
    const { player } = this
    const now = player.cursorMicros.peek()
    this.isBusy.value = false
    if (this.isStale) {
      this.isStale = false
      player.forgetRun()
      this.suggestedMicros = now === this.suggestedMicros ? startOf(recording) : undefined
      this.show(recording, this.suggestedMicros ?? now)
    } else if (!hasMoment(player.recording.peek(), now)) player.show(recording)
    void this.followCursor()
  }

  private onOutcome(outcome: Outcome): void {
    const { player } = this
    this.outcome.value = outcome
    player.showOutcome(outcome)
    const violated = outcome.verdicts.find(isViolated)
    if (!violated || player.cursorMicros.peek() !== this.suggestedMicros) return
    player.goToViolation(violated)
    // The tree of blocks shows a chain's violation better.
    const isChain = player.recording.peek().protocol.shape === 'chain'
    if (this.tab.peek() === '' && !isChain) this.tab.value = explanationTab
  }

  private refuse(message: string): void {
    this.isBusy.value = false
    this.refusal.value = message
  }
}

function isViolated({ status }: RecordedVerdict): boolean {
  return status === 'violated'
}

/** The initial cursor position: the first violation or else the first commit, decision or block. */
function startOf({ verdicts, marks, steps, scenario, toMicros }: Recording): Micros {
  const achieved = marks.find(({ kind }) => ['committed', 'decided', 'block'].includes(kind))
  const early = scenario && steps[Math.min(40, steps.length - 1)]
  return (verdicts.find(isViolated) ?? achieved ?? early)?.atMicros ?? toMicros
}
