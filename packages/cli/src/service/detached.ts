import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { exitCodes } from '../exit-codes.ts'

/**
 * Runs this command again without `--detach`, in a process that outlives this one. It waits for that process to
 * print its result or to end.
 * @returns the exit code
 */
export async function runDetached(): Promise<number> {
  const words = process.argv.slice(1).filter((word) => word !== '--detach')
  const child = spawn(process.execPath, [...process.execArgv, ...words], {
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  child.stdout.pipe(process.stdout)
  child.stderr.pipe(process.stderr)
  await Promise.race([once(child.stdout, 'data'), once(child, 'close')])
  child.stdout.destroy()
  child.stderr.destroy()
  child.unref()
  return child.signalCode === null ? (child.exitCode ?? exitCodes.held) : exitCodes.interrupted
}
