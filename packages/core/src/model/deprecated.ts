/** The names of earlier releases. */

export type {
  /** @deprecated Use `BlockSummary`. */
  BlockSummary as BlockGlance,
  /** @deprecated Use `ChainSummary`. */
  ChainSummary as ChainGlance,
} from './chain-summary.ts'
export type {
  /** @deprecated Use `FastPath`. */
  FastPath as StandIn,
  /** @deprecated Use `FastPathHost`. */
  FastPathHost as StandInHost,
} from './fast-path.ts'
export type {
  /** @deprecated Use `HearsaySummary`. */
  HearsaySummary as HearsayGlance,
} from './hearsay-summary.ts'
export type {
  /** @deprecated Use `Caption`. */
  Caption as Told,
  /** @deprecated Use `LogSummary`. */
  LogSummary as LogGlance,
  Looks,
  /** @deprecated Use `MessageSummary`. */
  MessageSummary as MessageGlance,
  /** @deprecated Use `NodeSummary`. */
  NodeSummary as Glance,
} from './presentation.ts'
export type {
  /** @deprecated Use `BrokenAssumption`. */
  BrokenAssumption as Beyond,
} from './protocol.ts'
export type {
  /** @deprecated Use `BallotSummary`. */
  BallotSummary as BallotGlance,
  /** @deprecated Use `VotesSummary`. */
  VotesSummary as VotesGlance,
} from './votes-summary.ts'
