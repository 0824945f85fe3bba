/** The names of earlier releases. */
export type {
  /** @deprecated Use `MempoolRejection`. */
  MempoolRejection as PoolRefusal,
} from './mempool.ts'
export {
  /** @deprecated Use `MempoolEntry`. */
  MempoolEntry as PooledTransaction,
} from './nakamoto.state.ts'
