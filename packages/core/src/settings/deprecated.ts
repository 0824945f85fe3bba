/** The names of earlier releases. */
export {
  /** @deprecated Use `normalizeSettings`. */
  normalizeSettings as meantSettings,
} from './normalize-settings.ts'
