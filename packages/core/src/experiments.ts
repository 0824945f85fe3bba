/** A single run, and the jobs that consist of many runs. */

export { checkComparison } from './comparison/check-comparison.ts'
export type { Compared } from './comparison/compared.ts'
export { type Comparison, compared } from './comparison/comparison.ts'
export { type ComparisonSettings, defaultComparison } from './comparison/comparison-settings.ts'
export * from './experiments/index.ts'
export { reproductions } from './reproduction/index.ts'
export type { Effort, Reproduction, Row } from './reproduction/reproduction.ts'
export * from './sweep/index.ts'
