/** The names of earlier releases. */
export {
  /** @deprecated Use `normalizeNetwork`. */
  normalizeNetwork as meantNetwork,
} from './network/profiles.ts'
