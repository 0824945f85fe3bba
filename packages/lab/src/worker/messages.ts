import type { Micros } from '@quorate/core/model'
import type { Outcome, Outline, Recording } from '@quorate/core/recording'
import type { PackedFilm } from '../packed-film.ts'
import type { Setting } from '../setting-texts.ts'

/** Requests the window of a run that contains `atMicros`. A new run cancels the previous one. */
export interface FilmRequest {
  readonly run: number
  readonly settings: readonly Setting[]
  readonly atMicros: Micros
  /** The memory limit for this run's compressed windows. */
  readonly maxBytes: number
}

/** What the worker reports to the page about a run. */
export type FilmNews =
  /** The progress of the work that the page is waiting for, from 0 to 1. */
  | { readonly kind: 'progress'; readonly share: number }
  | { readonly kind: 'window'; readonly film: Recording }
  | { readonly kind: 'outcome'; readonly outcome: Outcome }
  /** The next windows of a long run, and its outline so far. */
  | { readonly kind: 'packed'; readonly windows: readonly PackedFilm[]; readonly outline: Outline }
  /** One line that says why the scenario cannot be run. */
  | { readonly kind: 'refused'; readonly message: string }

export type FilmAnswer = FilmNews & { readonly run: number }
