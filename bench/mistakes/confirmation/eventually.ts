import { setTimeout as sleep } from 'node:timers/promises'

/** Returns whether the condition comes true in time. */
export async function eventually(
  timeoutMs: number,
  condition: () => Promise<unknown>,
): Promise<boolean> {
  const deadline = Date.now() + timeoutMs
  while (Date.now() < deadline) {
    if (await condition()) return true
    await sleep(50)
  }
  return false
}
