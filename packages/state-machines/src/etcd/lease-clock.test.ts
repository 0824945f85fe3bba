import fc from 'fast-check'
import { expect, test } from 'vitest'
import { LeaseClock } from './lease-clock.ts'
import { type Lease, Leases } from './leases.ts'

const id = 7n
const ttlMs = 12_000

/** One lease under a series of leaders, whose local clocks have nothing in common. */
class Leaders {
  readonly leases = new Leases()
  clock = new LeaseClock()
  nowMs = 0

  constructor() {
    this.clock.start(this.leases, 0)
    this.leases.grant(id, ttlMs / 1_000, 1)
    this.clock.leftMs(this.lease, 0)
  }

  get lease(): Lease {
    return this.leases.get(id) as Lease
  }

  get leftMs(): number {
    return this.clock.leftMs(this.lease, this.nowMs)
  }

  elect(): void {
    this.nowMs += 123_456
    this.clock = new LeaseClock()
    this.clock.start(this.leases, this.nowMs)
    this.clock.leftMs(this.lease, this.nowMs)
  }

  /** @param isApplied false for a checkpoint that is lost with its leader */
  checkpoint(renewed = new Map<bigint, Lease>(), isApplied = true): void {
    const checkpoint = this.clock.checkpoint(this.leases, renewed, this.nowMs)
    if (checkpoint === undefined || !isApplied) return
    this.leases.checkpoint({ ...checkpoint, clock: 1n })
    this.clock.committed(renewed)
  }

  renew(): boolean {
    if (this.clock.renew(this.lease, this.nowMs) === 0) return false
    if (this.clock.isCheckpointed(this.lease)) this.checkpoint(new Map([[id, this.lease]]))
    return true
  }
}

test('a lease that is not renewed expires, however often the leader changes', () => {
  const leaders = new Leaders()
  let terms = 0
  for (; leaders.leftMs > 0; terms += 1) {
    leaders.elect()
    leaders.nowMs += 1_000
    leaders.checkpoint()
  }
  expect(terms).toBe(12)
})

test('a lease that is renewed on time needs no checkpoints', () => {
  const leaders = new Leaders()
  for (let i = 0; i < 10; i += 1) {
    leaders.nowMs += ttlMs / 3
    expect(leaders.clock.checkpoint(leaders.leases, new Map(), leaders.nowMs)).toBeUndefined()
    expect(leaders.renew()).toBe(true)
  }
})

test('no leader expires a lease sooner than its TTL after the last acknowledged renewal', () => {
  const action = fc.constantFrom('elect', 'renew', 'checkpoint', 'lost checkpoint')
  const steps = fc.array(fc.tuple(fc.integer({ min: 1, max: 5_000 }), action), { size: 'medium' })
  fc.assert(
    fc.property(steps, (steps) => {
      const leaders = new Leaders()
      let sinceRenewalMs = 0
      for (const [pauseMs, action] of steps) {
        leaders.nowMs += pauseMs
        sinceRenewalMs += pauseMs
        if (action === 'elect') leaders.elect()
        else if (action !== 'renew') leaders.checkpoint(undefined, action === 'checkpoint')
        else if (leaders.renew()) sinceRenewalMs = 0
        expect(leaders.leftMs).toBeGreaterThanOrEqual(ttlMs - sinceRenewalMs)
      }
    }),
  )
})

test('a checkpoint does not apply to a later lease with the same id', () => {
  const leaders = new Leaders()
  const checkpoint = leaders.clock.checkpoint(leaders.leases, new Map(), ttlMs - 1)
  expect(checkpoint?.deadlines).toHaveLength(1)
  leaders.leases.revoke(id)
  leaders.leases.grant(id, 60, 2)
  leaders.leases.checkpoint({ timeMs: 0, deadlines: [], renewed: [], ...checkpoint, clock: 1n })
  expect(leaders.lease.deadlineMs).toBe(0)
})
