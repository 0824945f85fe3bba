import { killProcess } from '../javascript/blocking-pipe.ts'

const { writeSync } = process.getBuiltinModule('node:fs')

/** Ends the fast path's process, so that the plan runs in processes. `NODE_DEBUG=quorate` shows the reason. */
export function giveUp(reason: string): never {
  writeSync(2, `${reason}\n`)
  return killProcess()
}
