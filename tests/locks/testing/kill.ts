import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'

/** Sends SIGKILL, which also ends a stopped process, and waits for the exit. */
export async function kill(child: ChildProcess | undefined): Promise<void> {
  if (child?.kill('SIGKILL')) await once(child, 'exit')
}
