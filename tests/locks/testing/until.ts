import { setTimeout as sleep } from 'node:timers/promises'
import type { TestContext } from 'vitest'

/** Polls until the condition holds. It gives up when the test times out. */
export async function until(
  { signal }: TestContext,
  condition: () => boolean | Promise<boolean>,
): Promise<void> {
  while (!(await condition())) await sleep(50, undefined, { signal })
}
