/** The names of earlier releases. */

export {
  /** @deprecated Use `defaultComparison`. */
  defaultComparison as usualComparison,
} from './comparison-settings.ts'
