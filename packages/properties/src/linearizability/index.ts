/** The linearizability checker: its models and its search. */
export * from './key-value-model.ts'
export * from './linearizability.ts'
export {
  type HistoryPart,
  impossible,
  type SequentialModel,
  type Specification,
} from './model.ts'
export * from './register-model.ts'
export * from './sequential-model.ts'
export * from './shortest-violation.ts'
