import { encode, natural } from '@quorate/core/model'
import { expect, onTestFinished, test, vi } from 'vitest'
import { PeerCalls } from '../../network/peer-calls.ts'
import type { ClusterNode } from '../../node/cluster-node.ts'
import { ClusterClock } from './cluster-clock.ts'

const yearMs = 365 * 86_400_000

/** The clock of node 0, whose peers' clocks are ahead of its own by these times. `undefined` is release 0.5. */
function clockAmong(aheadMs: readonly (number | undefined)[]) {
  const nodes = [0, ...aheadMs].map((_, node) => ({ node }))
  const all: PeerCalls[] = nodes.map(
    ({ node }) =>
      new PeerCalls(
        (to, frame) => all[to]?.receive(node, Uint8Array.from(frame)),
        () => true,
      ),
  )
  for (const [index, ms] of aheadMs.entries())
    if (ms !== undefined)
      all[index + 1]?.serve('machine.clock', () => encode(natural, Date.now() + ms))
  const transport = { calls: all[0], connected: () => nodes.slice(1).map(({ node }) => node) }
  const node = { transport, members: { list: () => nodes } } as object as ClusterNode
  const warnings: string[] = []
  const clock = new ClusterClock({ node, report: ({ message }) => void warnings.push(message) })
  return { clock, warnings }
}

test.each([
  ['the clocks agree', [200, -300], 0],
  ['one peer is a year ahead', [yearMs, 0], 0],
  ['one peer is a year behind', [-yearMs, 0], 0],
  ['it is a year ahead itself', [-yearMs, -yearMs], -1],
  ['it is a year behind itself', [yearMs, yearMs], 1],
  ['it is a year ahead of its only peer', [-yearMs], -1],
  ['its peers run an earlier release', [undefined, undefined], 0],
])('the time of a command if %s', async (_, aheadMs, years) => {
  const { clock, warnings } = clockAmong(aheadMs)
  await clock.sample()
  expect((clock.nowMs() - Date.now()) / yearMs).toBeCloseTo(years)
  expect(warnings).toHaveLength(Math.abs(years))
})

test('a clock that is set needs a new sample', async () => {
  const { clock } = clockAmong([0, 0])
  expect(clock.needsSample).toBe(true)
  await clock.sample()
  expect(clock.needsSample).toBe(false)
  vi.setSystemTime(Date.now() + yearMs)
  onTestFinished(() => void vi.useRealTimers())
  expect(clock.needsSample).toBe(true)
})
