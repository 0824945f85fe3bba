import type { Outcome, Outline, Recording } from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import type { SettingText } from '../setting-texts.ts'
import type { CompressedWindow } from './compressed-window.ts'

/** Requests the window of a run that contains `atMicros`. A new run cancels the previous one. */
export interface WindowRequest {
  readonly run: number
  readonly settings: readonly SettingText[]
  readonly atMicros: Micros
  /** The memory limit for this run's compressed windows. */
  readonly maxBytes: number
}

/** A message from the worker to the page about a run. */
export type RunUpdate =
  /** The progress of the work that the page is waiting for, from 0 to 1. */
  | { readonly kind: 'progress'; readonly share: number }
  | { readonly kind: 'window'; readonly recording: Recording }
  | { readonly kind: 'outcome'; readonly outcome: Outcome }
  /** The next windows of a long run, and its outline so far. */
  | {
      readonly kind: 'compressed'
      readonly windows: readonly CompressedWindow[]
      readonly outline: Outline
    }
  /** No more windows follow, unless the page requests one. */
  | { readonly kind: 'recorded' }
  /** One line that says why the scenario cannot be run. */
  | { readonly kind: 'refused'; readonly message: string }

export type WorkerMessage = RunUpdate & { readonly run: number }
