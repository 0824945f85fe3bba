/** The names of earlier releases. */

export {
  /** @deprecated Use `formatInteger`. */
  formatInteger as whole,
  /** @deprecated Use `formatNumber`. */
  formatNumber as rounded,
  /** @deprecated Use `pluralize`. */
  pluralize as counted,
} from '../base/quantity.ts'
