/** The names of earlier releases. */

export {
  /** @deprecated Use `maxOf`. */
  maxOf as greatestOf,
  /** @deprecated Use `minOf`. */
  minOf as leastOf,
} from '../base/long-lists.ts'
export type { Looks, Situation } from './deprecated-members.ts'
export type {
  /** @deprecated Use `FastPath`. */
  FastPath as StandIn,
  /** @deprecated Use `FastPathHost`. */
  FastPathHost as StandInHost,
} from './fast-path.ts'
export type {
  /** @deprecated Use `BallotSummary`. */
  BallotSummary as BallotGlance,
  /** @deprecated Use `BlockSummary`. */
  BlockSummary as BlockGlance,
  /** @deprecated Use `Caption`. */
  Caption as Told,
  /** @deprecated Use `ChainSummary`. */
  ChainSummary as ChainGlance,
  /** @deprecated Use `LogSummary`. */
  LogSummary as LogGlance,
  /** @deprecated Use `MessageSummary`. */
  MessageSummary as MessageGlance,
  /** @deprecated Use `NodeSummary`. */
  NodeSummary as Glance,
  /** @deprecated Use `RelayedOrderSummary`. */
  RelayedOrderSummary as HearsayGlance,
  /** @deprecated Use `VotesSummary`. */
  VotesSummary as VotesGlance,
} from './presentation.ts'
export type {
  /** @deprecated Use `BrokenAssumption`. */
  BrokenAssumption as Beyond,
} from './protocol.ts'
