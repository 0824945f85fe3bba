import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { StepClock } from './step-clock.ts'

async function processIn(state: string, script: string, signal?: NodeJS.Signals) {
  const child = spawn('sh', ['-c', script])
  onTestFinished(() => void child.kill('SIGKILL'))
  await once(child, 'spawn')
  if (signal) child.kill(signal)
  const stat = () => readFileSync(`/proc/${child.pid}/stat`, 'utf8')
  await vi.waitFor(() => expect(stat()).toContain(`) ${state} `), 30_000)
  return child.pid
}

function secondsAfterTenTicks(pid: number | undefined): number {
  const clock = new StepClock()
  for (let tick = 0; tick < 10; tick++) clock.tick(pid)
  return clock.seconds
}

test.runIf(process.platform === 'linux')(
  'a second counts if the program blocks, and not if it is stopped, gets no processor or awaits a child',
  async () => {
    const spin = 'while :; do :; done'
    expect(secondsAfterTenTicks(await processIn('S', 'read line'))).toBe(10)
    expect(secondsAfterTenTicks(await processIn('T', spin, 'SIGSTOP'))).toBe(0)
    // The ticks follow each other at once, so the program has had next to no time to compute.
    expect(secondsAfterTenTicks(await processIn('R', spin))).toBeLessThan(9)
    const parent = await processIn('S', 'cat; exit')
    await vi.waitFor(() => expect(secondsAfterTenTicks(parent)).toBe(0), 30_000)
    expect(secondsAfterTenTicks(undefined)).toBe(10)
  },
)
