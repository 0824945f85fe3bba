/**
 * Exports for Quorate's own packages. They stay importable, but are not documented.
 * @internal
 */

export { noProcess, type SentMessage } from './causal-order.ts'
