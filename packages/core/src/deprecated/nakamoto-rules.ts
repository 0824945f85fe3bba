/** `quorate/protocols/nakamoto/rules`, the earlier name of `quorate/bitcoin-rules`. */
export * from '../bitcoin-rules/index.ts'
