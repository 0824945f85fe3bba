import { batch, signal } from '@preact/signals'
import type { Micros } from '@quorate/core/model'
import type { Outcome, RecordedVerdict, Recording } from '@quorate/core/recording'
import { type PackedFilm, unpacked } from '../packed-film.ts'
import type { Setting } from '../setting-texts.ts'
import type { FilmAnswer, FilmRequest } from '../worker/messages.ts'
import { hasMoment } from './film-at.ts'
import { Player } from './player.ts'
import { startWorker } from './workers.ts'

/** The packed windows of all runs on the page take at most this. It is enough for a million events. */
const maxPackedBytes = 64_000_000

/** A run on the page. It has a worker film it, and gives its player the window that the cursor is in. */
export class Run {
  readonly player: Player
  /** Whether the player has a film, of this run or of the one before. */
  readonly isReady = signal(false)
  /** Whether the page waits for the worker to film a window. */
  readonly isBusy = signal(false)
  /** How much of the worker's present job is done, from 0 to 1. */
  readonly share = signal(0)
  /** Why the scenario cannot be run. */
  readonly refusal = signal<string | undefined>(undefined)
  readonly outcome = signal<Outcome | undefined>(undefined)

  private readonly maxBytes: number
  private worker: Worker | undefined
  private number = 0
  private settings: readonly Setting[] = []
  private windows: PackedFilm[] = []
  private isUnpacking = false
  /** Whether the player still has the film of the run before. */
  private isStale = false
  /** Where the run has put the cursor. It may move it again until the user does. */
  private suggestedMicros: Micros | undefined

  /** @param runsOnPage how many runs share the page's memory */
  constructor(player = new Player(), runsOnPage = 1) {
    this.player = player
    this.maxBytes = maxPackedBytes / runsOnPage
    this.player.onOutside = () => void this.followCursor()
  }

  /** Films a scenario and shows this moment. Without one, it shows where something happens. */
  start(settings: readonly Setting[], atMicros: Micros | undefined): void {
    this.number += 1
    this.settings = settings
    this.windows = []
    this.isStale = true
    this.suggestedMicros = atMicros === undefined ? 0 : undefined
    batch(() => {
      this.player.pause()
      this.player.cursorMicros.value = atMicros ?? 0
      this.outcome.value = undefined
      this.refusal.value = undefined
      this.share.value = 0
      this.ask()
    })
  }

  /** Shows a film that needs no worker. */
  show(film: Recording, atMicros = startOf(film)): void {
    batch(() => {
      this.player.show(film, atMicros)
      this.isReady.value = true
    })
  }

  /** Resolves once the window that was asked for has come. */
  async filmed(): Promise<void> {
    let stop = () => {}
    await new Promise<void>((resolve) => {
      stop = this.isBusy.subscribe((isBusy) => isBusy || resolve())
    })
    stop()
  }

  close(): void {
    this.player.pause()
    this.worker?.terminate()
  }

  private ask(): void {
    const { number: run, settings, maxBytes } = this
    if (!this.worker) {
      this.worker = startWorker((message) => this.refuse(message))
      this.worker.onmessage = ({ data }) => batch(() => this.hear(data))
    }
    this.isBusy.value = true
    const atMicros = this.player.cursorMicros.peek()
    this.worker.postMessage({ run, settings, atMicros, maxBytes } satisfies FilmRequest)
  }

  private async followCursor(): Promise<void> {
    const { player, number } = this
    const now = player.cursorMicros.peek()
    if (this.isUnpacking || hasMoment(player.film.peek(), now)) return
    const window = this.windows.find((one) => hasMoment(one, now))
    if (!window) return this.ask()
    this.isUnpacking = true
    const film = await unpacked(window)
    this.isUnpacking = false
    if (number === this.number) player.show(film)
    // The cursor may have moved on meanwhile.
    await this.followCursor()
  }

  private hear(answer: FilmAnswer): void {
    if (answer.run !== this.number) return
    switch (answer.kind) {
      case 'progress':
        this.share.value = Math.round(answer.share * 100) / 100
        return
      case 'window':
        return this.takeWindow(answer.film)
      case 'outcome':
        return this.takeOutcome(answer.outcome)
      case 'packed':
        this.windows = [...this.windows, ...answer.windows]
        this.player.packed.value = {
          outline: answer.outline,
          toMicros: this.windows.at(-1)?.toMicros ?? 0,
        }
        return
      case 'refused':
        return this.refuse(answer.message)
    }
  }

  private takeWindow(film: Recording): void {
    const { player } = this
    const now = player.cursorMicros.peek()
    this.isBusy.value = false
    if (this.isStale) {
      this.isStale = false
      player.forgetRun()
      this.suggestedMicros = now === this.suggestedMicros ? startOf(film) : undefined
      this.show(film, this.suggestedMicros ?? now)
    } else if (!hasMoment(player.film.peek(), now)) player.show(film)
    void this.followCursor()
  }

  private takeOutcome(outcome: Outcome): void {
    const { player } = this
    this.outcome.value = outcome
    player.whole.value = outcome
    const violated = outcome.verdicts.find(isViolated)
    if (violated && player.cursorMicros.peek() === this.suggestedMicros)
      player.goToViolation(violated)
  }

  private refuse(message: string): void {
    this.isBusy.value = false
    this.refusal.value = message
  }
}

function isViolated({ status }: RecordedVerdict): boolean {
  return status === 'violated'
}

/** Where a film is first looked at: where it went wrong, or where something is first achieved. */
function startOf({ verdicts, marks, steps, scenario, toMicros }: Recording): Micros {
  const achieved = marks.find(({ kind }) => ['committed', 'decided', 'block'].includes(kind))
  const early = scenario && steps[Math.min(40, steps.length - 1)]
  return (verdicts.find(isViolated) ?? achieved ?? early)?.atMicros ?? toMicros
}
