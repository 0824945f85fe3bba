/**
 * Lamport's happened-before relation over the events of a run.
 * @module quorate/causality
 */

export { noEvent } from '../simulation/causes.ts'
export {
  CausalOrder,
  type CausalPast,
  type EventOrder,
  noProcess,
  type PairCount,
} from './causal-order.ts'
export { causalOrderOf } from './run-order.ts'
