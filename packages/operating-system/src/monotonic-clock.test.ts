import { expect, test } from 'vitest'
import { MonotonicClock, monotonicMicros } from './monotonic-clock.ts'

/** A machine whose clocks are moved by hand. */
function machine(uptimeResolutionMs = 10) {
  const now = { awakeMs: 5, uptimeMs: 70_000, wallMs: 1_700_000_000_000 }
  const clock = new MonotonicClock({
    awakeMs: () => now.awakeMs,
    uptimeMs: () => Math.floor(now.uptimeMs / uptimeResolutionMs) * uptimeResolutionMs,
    uptimeResolutionMs,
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

test('with an uptime in whole seconds, as on macOS, no sleep is counted short', () => {
  const world = machine(1_000)
  for (const sleptMs of [800, 10_900, 300, 60_500]) {
    world.run(50)
    const beforeMs = world.passedMs()
    world.sleep(sleptMs)
    expect(world.passedMs() - beforeMs).toBeGreaterThanOrEqual(sleptMs)
    expect(world.passedMs() - beforeMs).toBeLessThan(sleptMs + 100)
  }
})

test('with an uptime in whole seconds, rounding does not turn a jump of the system time into a sleep', () => {
  const world = machine(1_000)
  world.run(900)
  world.setTime(3_600_000)
  expect(world.passedMs()).toBe(900)
  world.run(100)
  world.setTime(-3_600_000)
  expect(world.passedMs()).toBe(1_000)
})

test.for([10, 1_000])(
  'a sleep counts even if the system time is set back during it, with an uptime in steps of %i ms',
  (uptimeResolutionMs) => {
    const world = machine(uptimeResolutionMs)
    world.sleep(10_909)
    world.setTime(-60_000)
    expect(world.passedMs()).toBeGreaterThanOrEqual(10_909)
    expect(world.passedMs()).toBeLessThan(10_909 + uptimeResolutionMs + 100)
  },
)
