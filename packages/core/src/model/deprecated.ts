/** The names of earlier releases. */
export type {
  /** @deprecated Use `FastPath`. */
  FastPath as StandIn,
  /** @deprecated Use `FastPathHost`. */
  FastPathHost as StandInHost,
} from './fast-path.ts'
