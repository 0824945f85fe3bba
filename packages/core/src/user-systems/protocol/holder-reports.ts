/** What a host of a system tells the harness about its locks and elections, as one JSON object per line. */
export type HolderReport = { readonly holder: number } & (
  | {
      readonly type: 'acquired' | 'elected'
      readonly name: string
      /** An integer, in decimal. */
      readonly token?: string | undefined
    }
  | { readonly type: 'stepped-down' }
  /** `acting` comes a step before `begun`, so that a fault can strike in between. */
  | { readonly type: 'acting' | 'begun' | 'accepted' | 'refused'; readonly action: number }
)

/** How each such line begins. */
export const holderReportStart = '{"holder"'
