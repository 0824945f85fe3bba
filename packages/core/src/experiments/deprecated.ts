/** The names of earlier releases. */

export {
  /** @deprecated Use `formatInteger`. */
  formatInteger as whole,
  /** @deprecated Use `formatNumber`. */
  formatNumber as rounded,
  /** @deprecated Use `pluralize`. */
  pluralize as counted,
} from '../base/quantity.ts'

/**
 * @deprecated Does nothing, since all parts are always loaded.
 * @internal
 */
export function loadOptionalParts(): Promise<void> {
  return Promise.resolve()
}
