/**
 * Undocumented exports of earlier releases. They stay importable, but nothing may be added.
 * @internal
 */

export { worldFrom } from '../worlds/world-shape.ts'
export { looksLikeCounterexample } from './counterexample/counterexample.ts'
export {
  type CounterexampleReplay,
  type ExploredSubject,
  optionsOfSubject,
} from './counterexample/counterexample-replay.ts'
export { Guided, type GuidedWalks, sampleWorld } from './deep/deprecated.ts'
export type { Certainty } from './fingerprints/certainty.ts'
export { FingerprintTable } from './fingerprints/fingerprint-table.ts'
export type { Visited } from './fingerprints/visited-set.ts'
export { type Lasso, LivenessCheck, livenessAssumption as fairness } from './liveness/liveness.ts'
export {
  type ModelParameter,
  type ReferenceModel,
  referenceModels,
} from './models/reference-models.ts'
export type { ClockModel, DiskModel, ExploredCommand, PositionModel } from './node/shared-world.ts'
export { type BitstateMemory, bitstate } from './search/bitstate.ts'
export { type Tally, tallied } from './search/combined-result.ts'
export { DepthFirst, type SharedSearch } from './search/depth-first.ts'
export type { SearchProgress } from './search/exploration.ts'
export type {
  IgnoredMessages,
  NetworkModel,
  Opening,
  Reduction,
  Sometimes,
  Timing,
  WorldView,
} from './setup/options.ts'
export type { SymmetryOption } from './symmetry/symmetry.ts'
export type { Attacker } from './world/byzantine-nodes.ts'
export { CommandList } from './world/command-list.ts'
export type { HistoryVariable, Observation } from './world/history.ts'
export type { EnvelopeView, StepEffects } from './world/step.ts'
export type { Hearing, Twin } from './world/twins.ts'
export { UnsoundReduction } from './world/unsound-reduction.ts'
