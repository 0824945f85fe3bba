import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import type { NativeCommand } from '../adapters/launch/launch.ts'
import { ProcessGroups } from '../job/process-groups.ts'

/** Starts a program in real time, sends it nothing, and tells whether it exits within this time. */
export async function exitsWithoutInput(
  { executable, args, env }: NativeCommand,
  directory: string,
  withinMs: number,
): Promise<boolean> {
  const groups = new ProcessGroups()
  const child = groups.spawn(executable, args, directory, {
    env: { ...process.env, ...env },
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  const hasExited = once(child, 'exit').then(() => true)
  try {
    return await Promise.race([hasExited, sleep(withinMs, false, { ref: false })])
  } finally {
    groups.close()
  }
}
