/**
 * Lamport's happened-before relation over the events of a run.
 * @module quorate/causality
 */

export { CausalOrder, type CausalPast, type EventOrder, type PairCount } from './causal-order.ts'
export * from './internal.ts'
export { causalOrderOf } from './run-order.ts'
