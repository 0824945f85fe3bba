import type { LogSummary } from '@quorate/protocols/members/log-comparison'

/** A summary that tells nothing about a log, so that a comparison with it finds no loss. */
export const emptySummary: LogSummary = {
  termStarts: [],
  committedDigest: undefined,
  lastRequests: [],
  lacksLastRequest: false,
  leader: undefined,
}
