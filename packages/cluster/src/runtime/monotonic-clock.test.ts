import { expect, test } from 'vitest'
import { MonotonicClock, monotonicMicros } from './monotonic-clock.ts'

/** A machine whose clocks are moved by hand. */
function machine() {
  const now = { awakeMs: 5, uptimeMs: 70_000, wallMs: 1_700_000_000_000 }
  const clock = new MonotonicClock({
    awakeMs: () => now.awakeMs,
    uptimeMs: () => Math.floor(now.uptimeMs / 10) * 10,
    wallMs: () => Math.floor(now.wallMs),
  })
  const startMicros = clock.micros()
  return {
    passedMs: () => (clock.micros() - startMicros) / 1_000,
    run(ms: number) {
      now.awakeMs += ms
      this.sleep(ms)
    },
    sleep(ms: number) {
      now.uptimeMs += ms
      now.wallMs += ms
    },
    setTime(byMs: number) {
      now.wallMs += byMs
    },
  }
}

test('the clock starts at the system time, and advances', () => {
  expect(Math.abs(monotonicMicros() / 1_000 - Date.now())).toBeLessThan(60_000)
  const world = machine()
  world.run(12.5)
  expect(world.passedMs()).toBe(12.5)
})

test('the clock advances during every system suspend, and errs on the side of being ahead', () => {
  const world = machine()
  let passedMs = 0
  for (const sleptMs of [3_600_000, 2_000, 60_000]) {
    world.run(500)
    world.sleep(sleptMs)
    passedMs += 500 + sleptMs
    expect(world.passedMs()).toBeGreaterThanOrEqual(passedMs)
    expect(world.passedMs()).toBeLessThan(passedMs + 100)
  }
})

test('the clock ignores jumps of the system time in either direction', () => {
  const world = machine()
  for (const stepMs of [3_600_000, -7_200_000, 150]) {
    world.setTime(stepMs)
    expect(world.passedMs()).toBe(0)
  }
  world.sleep(10_000)
  expect(world.passedMs()).toBeGreaterThanOrEqual(10_000)
})
