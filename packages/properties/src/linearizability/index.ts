/** The linearizability checker: models, the search, and readers for recorded histories. */

export * from '@quorate/histories/readers/datum'
export { oneDatum } from '@quorate/histories/readers/edn-reader'
export * from '@quorate/histories/readers/modelled-history'
export * from '@quorate/histories/readers/object-functions'
export * from '@quorate/histories/readers/read-history'
export * from '@quorate/histories/readers/recorded-history'
export { repeatedKey } from '@quorate/primitives/repeated-key'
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
