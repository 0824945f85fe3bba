/** The names of earlier releases. */
export {
  /** @deprecated Use `defaultSeeds`. */
  defaultSeeds as usualSeeds,
} from './sweep.ts'
