import { encode, natural } from '@quorate/protocol-api'
import { expect, onTestFinished, test, vi } from 'vitest'
import { PeerCalls } from '../../network/peer-calls.ts'
import type { ClusterNode } from '../../node/cluster-node.ts'
import { ClusterClock } from './cluster-clock.ts'

const yearMs = 365 * 86_400_000

/** The clock of node 0, whose peers' clocks are ahead of its own by these times. */
function clockAmong(aheadMs: readonly number[]) {
  const nodes = [0, ...aheadMs].map((_, node) => ({ node }))
  const network = { isUp: true }
  const all: PeerCalls[] = nodes.map(
    ({ node }) =>
      new PeerCalls(
        (to, frame) => all[to]?.receive(node, Uint8Array.from(frame)),
        () => network.isUp,
        () => false,
      ),
  )
  for (const [index, ms] of aheadMs.entries())
    all[index + 1]?.serve('machine.clock', () => encode(natural, Date.now() + ms))
  const transport = { calls: all[0], connected: () => nodes.slice(1).map(({ node }) => node) }
  const node = {
    transport,
    host: { self: 0 },
    members: { list: () => nodes },
  } as object as ClusterNode
  const warnings: string[] = []
  const clock = new ClusterClock({ node, report: ({ message }) => void warnings.push(message) })
  return { clock, warnings, network }
}

test.each([
  ['the clocks agree', [200, -300], 0],
  ['one peer is a year ahead', [yearMs, 0], 0],
  ['one peer is a year behind', [-yearMs, 0], 0],
  ['it is a year ahead itself', [-yearMs, -yearMs], -1],
  ['it is a year behind itself', [yearMs, yearMs], 1],
  ['it is a year ahead of its only peer', [-yearMs], -1],
])('the time of a command if %s', async (_, aheadMs, years) => {
  const { clock, warnings } = clockAmong(aheadMs)
  await clock.sampleIfDue()
  expect((clock.nowMs() - Date.now()) / yearMs).toBeCloseTo(years)
  expect(warnings).toHaveLength(Math.abs(years))
})

test('a clock is unknown until a peer answers, and again once it is set', async () => {
  const { clock, network } = clockAmong([0, 0])
  network.isUp = false
  await clock.sampleIfDue()
  expect(clock.isKnown).toBe(false)
  network.isUp = true
  await clock.sampleIfDue()
  expect(clock.isKnown).toBe(true)
  vi.setSystemTime(Date.now() + yearMs)
  onTestFinished(() => void vi.useRealTimers())
  expect(clock.isKnown).toBe(false)
})
