import { timeText } from '@quorate/primitives/quantity'
import type { Micros } from '@quorate/protocol-api'

/** A point in a run. */
export interface Moment {
  /** Orders all moments, also those of one step. */
  readonly position: number
  readonly micros: Micros
  /** The number of an event of the trace. */
  readonly event: number
}

/** One acquisition of a lock, or one election of a leader. */
export interface ReportedHolder {
  readonly host: string
  readonly isLeader: boolean
  readonly name: string
  readonly token: bigint | undefined
  readonly acquired: Moment
}

/** An action that the resource has accepted. */
export interface Action {
  readonly holder: ReportedHolder
  /** When the holder began it. */
  readonly begun: Moment
  /** The earliest moment at which it can have had its effect. */
  readonly from: Moment
  readonly to: Moment
  /** Its result, if that looks like a refusal. */
  readonly doubtfulResult?: string | undefined
}

export interface HolderViolation {
  readonly property: string
  readonly host: string
  /** Words that follow the host's name. */
  readonly why: string
  /** The acquisitions and the actions that show it. */
  readonly holders: readonly ReportedHolder[]
  readonly actions: readonly Action[]
  /** For leaders that overlap in a run that goes on: when that became a violation. */
  readonly endMicros?: Micros
}

export function timeOf({ micros }: Pick<Moment, 'micros'>): string {
  return timeText(micros)
}

/** `acquired 'job' with token 7`, or `won 'job'`. */
export function acquisitionWords({ isLeader, name, token }: ReportedHolder): string {
  return `${isLeader ? 'won' : 'acquired'} '${name}'${token === undefined ? '' : ` with token ${token}`}`
}
