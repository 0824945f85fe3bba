import type { Micros } from '@quorate/core/model'
import type { Outcome, Outline, Recording } from '@quorate/core/recording'
import type { PackedFilm } from '../packed-film.ts'
import type { Setting } from '../setting-texts.ts'

/** The page asks for the window of a run that has a moment. A new run replaces the one before. */
export interface FilmRequest {
  readonly run: number
  readonly settings: readonly Setting[]
  readonly atMicros: Micros
  /** How much memory the packed windows of this run may take. */
  readonly maxBytes: number
}

/** What the worker tells the page of a run. */
export type FilmNews =
  /** How much of the work that the page waits for is done, from 0 to 1. */
  | { readonly kind: 'progress'; readonly share: number }
  | { readonly kind: 'window'; readonly film: Recording }
  | { readonly kind: 'outcome'; readonly outcome: Outcome }
  /** The next windows of a long run, and its outline so far. */
  | { readonly kind: 'packed'; readonly windows: readonly PackedFilm[]; readonly outline: Outline }
  /** One line that says why the scenario cannot be run. */
  | { readonly kind: 'refused'; readonly message: string }

export type FilmAnswer = FilmNews & { readonly run: number }
