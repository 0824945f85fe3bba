/**
 * The linearizability checker, its models, and the readers of recorded histories.
 * @module quorate/checkers
 */

export { type ModelledHistory, objectHistory } from '@quorate/histories/readers/modelled-history'
export { type HistoryFormat, readHistory } from '@quorate/histories/readers/read-history'
export type { RecordedHistory } from '@quorate/histories/readers/recorded-history'
export {
  type History,
  HistoryError,
  HistoryRecorder,
  type Operation,
} from '@quorate/properties/history'
export {
  checkLinearizability,
  impossible,
  type KeyValueAction,
  type KeyValueOutcome,
  keyValueModel,
  type LinearizabilityLimits,
  type LinearizabilityVerdict,
  type ModelDefinition,
  ModelError,
  type RegisterCommand,
  type RegisterResult,
  registerModel,
  type SequentialModel,
  type ShortestViolation,
  type Specification,
  sequentialModel,
  shortestViolation,
} from '@quorate/properties/linearizability'
