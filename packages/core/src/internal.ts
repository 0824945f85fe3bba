/**
 * Exports for Quorate's own packages. They stay importable, but are not documented.
 * @internal
 */

export * from './experiments/index.ts'
export * from './model/index.ts'
