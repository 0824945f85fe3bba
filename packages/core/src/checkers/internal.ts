/**
 * Exports for Quorate's own packages. They stay importable, but are not documented.
 * @internal
 */

export * from './history.ts'
export * from './history-text.ts'
export * from './linearizability/index.ts'
