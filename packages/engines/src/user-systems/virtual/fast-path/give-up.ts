import { killProcess } from '../javascript/blocking-pipe.ts'

const { writeSync } = process.getBuiltinModule('node:fs')

/** Ends the fast path's process, so that the plan runs in processes. The parent reads the reason from standard error. */
export function giveUp(reason: string): never {
  writeSync(2, `\ngave up: ${reason}\n`)
  return killProcess()
}
