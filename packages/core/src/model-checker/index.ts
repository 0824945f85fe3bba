export type { CheckWorld } from '../model/check-world.ts'
export {
  type Counterexample,
  decodeCounterexample,
  encodeCounterexample,
  looksLikeCounterexample,
} from './counterexample/counterexample.ts'
export {
  type CounterexampleReplay,
  type ExploredSubject,
  optionsOfSubject,
  replayCounterexample,
} from './counterexample/counterexample-replay.ts'
export { type Replay, type ReplayedStep, replay } from './counterexample/replay.ts'
export type { Certainty } from './fingerprints/certainty.ts'
export { FingerprintTable } from './fingerprints/fingerprint-table.ts'
export type { Visited } from './fingerprints/seen-states.ts'
export {
  checkLiveness,
  fairness,
  type Lasso,
  LivenessCheck,
  type LivenessResult,
  type LivenessViolation,
} from './liveness/liveness.ts'
export {
  type ModelParameter,
  type ReferenceModel,
  referenceModels,
} from './models/reference-models.ts'
export type { ClockModel, DiskModel, ExploredCommand, PositionModel } from './node/shared-world.ts'
export { UnsoundProtocol } from './node/unsound-protocol.ts'
export { type BitstateMemory, bitstate } from './search/bitstate.ts'
export { type Tally, tallied } from './search/combined-result.ts'
export { DepthFirst, type SharedSearch } from './search/depth-first.ts'
export {
  Exploration,
  type ExplorationResult,
  type ExploredViolation,
  explore,
  type SearchProgress,
} from './search/exploration.ts'
export { Guided, type GuidedWalks, sampleWorld } from './search/guided.ts'
export type {
  ExploreOptions,
  IgnoredMessages,
  NetworkModel,
  Opening,
  Reduction,
  Sometimes,
  Timing,
  WorldView,
} from './setup/options.ts'
export { worldOptions } from './setup/world-options.ts'
export { worldFrom } from './setup/world-shape.ts'
export { ImpossibleOpening } from './states/opening.ts'
export type { SymmetryOption } from './symmetry/symmetry.ts'
export type { Bounds } from './world/bounds.ts'
export type { Attacker } from './world/byzantine-nodes.ts'
export { CommandList } from './world/command-list.ts'
export type { HistoryVariable, Observation } from './world/history.ts'
export { describeStep, type EnvelopeView, type Step, type StepEffects } from './world/step.ts'
export type { Hearing, Twin } from './world/twins.ts'
export { UnsoundReduction } from './world/unsound-reduction.ts'
