/** `quorate/own-protocols`, the earlier name of `quorate/user-protocols`. */
export * from '../user-protocols/index.ts'
