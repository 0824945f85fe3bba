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
  | {
      readonly type: 'acting' | 'begun' | 'accepted' | 'refused' | 'failed'
      readonly action: number
      /** What an accepted action has returned, if its author may have meant that as a refusal. */
      readonly doubtfulResult?: string | undefined
    }
)

/** How each such line begins. */
export const holderReportStart = '{"holder"'
