/**
 * The explicit-state model checker: it explores every interleaving of a small configuration.
 * @module quorate/model-checker
 */

export type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
export {
  type Counterexample,
  decodeCounterexample,
  encodeCounterexample,
} from './counterexample/counterexample.ts'
export {
  type CounterexampleReplay,
  replayCounterexample,
} from './counterexample/counterexample-replay.ts'
export { type Replay, type ReplayedStep, replay } from './counterexample/replay.ts'
export { DeepSearch, type DeepSearchOptions, type DeepSearchResult } from './deep/deep-search.ts'
export { checkLiveness, type LivenessResult, type LivenessViolation } from './liveness/liveness.ts'
export { UnsoundProtocol } from './node/unsound-protocol.ts'
export {
  Exploration,
  type ExplorationResult,
  type ExploredViolation,
  explore,
} from './search/exploration.ts'
export type { ExploreOptions } from './setup/options.ts'
export { worldOptions } from './setup/world-options.ts'
export { ImpossibleOpening } from './states/opening.ts'
export type { Bounds } from './world/bounds.ts'
export { describeStep, type Step } from './world/step.ts'
