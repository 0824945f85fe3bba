/** Real headers and blocks, verified by Bitcoin's rules. */
export { ChainCheck } from './chain-check.ts'
export { type ChainData, chainDataOf, NoChainError } from './chain-data.ts'
export type { BrokenRule, ChainReport } from './chain-report.ts'
export { StartError } from './chain-start.ts'
export { withoutMask } from './stored-blocks.ts'
