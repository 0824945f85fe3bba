/** The adapter forbids a node's program to start a process, but the loader in that node may have to start the compiler. */
import type { spawnSync } from 'node:child_process'

let real: typeof spawnSync | undefined

/** The adapter calls this before it replaces the function. */
export function realSpawnSync(): typeof spawnSync {
  // This also loads `node:net`, which would use the real timers if it were loaded before the adapter.
  const childProcess = process.getBuiltinModule('node:child_process')
  real ??= childProcess.spawnSync
  return real
}
