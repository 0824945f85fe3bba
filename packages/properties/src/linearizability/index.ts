/** The linearizability checker: models, the search, and readers for recorded histories. */
export * from './key-value-model.ts'
export * from './linearizability.ts'
export {
  type HistoryPart,
  impossible,
  type SequentialModel,
  type Specification,
} from './model.ts'

export * from './recorded/datum.ts'
export { oneDatum } from './recorded/edn-reader.ts'
export * from './recorded/modelled-history.ts'
export * from './recorded/object-functions.ts'
export * from './recorded/read-history.ts'
export * from './recorded/recorded-history.ts'
export { repeatedKey } from './recorded/repeated-key.ts'
export * from './register-model.ts'
export * from './sequential-model.ts'
export * from './shortest-violation.ts'
