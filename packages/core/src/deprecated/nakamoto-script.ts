/** `quorate/protocols/nakamoto/rules/script`, the earlier name of `quorate/bitcoin-rules/script`. */
export * from '../bitcoin-rules/script/index.ts'
