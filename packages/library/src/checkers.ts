/**
 * The linearizability checker, its models, and the readers of recorded histories.
 * @module quorate/checkers
 */

export { type History, HistoryError, HistoryRecorder, type Operation } from './history.ts'
export {
  checkLinearizability,
  type HistoryFormat,
  impossible,
  type KeyValueAction,
  type KeyValueOutcome,
  keyValueModel,
  type LinearizabilityLimits,
  type LinearizabilityVerdict,
  type ModelDefinition,
  ModelError,
  type ModelledHistory,
  objectHistory,
  type RecordedHistory,
  type RegisterCommand,
  type RegisterResult,
  readHistory,
  registerModel,
  type SequentialModel,
  type ShortestViolation,
  type Specification,
  sequentialModel,
  shortestViolation,
} from './linearizability/index.ts'
