export interface Job {
  readonly id: number
  readonly title: string
  readonly durationMs: number
  state: 'waiting' | 'leased' | 'done'
  /** Identifies the job's latest lease. */
  token?: string
}

export const leaseMs = 2000
