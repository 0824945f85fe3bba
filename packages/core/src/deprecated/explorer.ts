/** `quorate/explorer`, the earlier name of `quorate/model-checker`. */
export * from '../model-checker/index.ts'
