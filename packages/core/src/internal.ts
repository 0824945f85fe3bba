/**
 * Undocumented exports of earlier releases. They stay importable, but nothing may be added.
 * @internal
 */

export * from './experiments.ts'
export * from './model/index.ts'
