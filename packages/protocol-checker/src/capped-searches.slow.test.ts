import { expect, test } from 'vitest'
import { check, prepareCheck } from './check.ts'
import { checkSummary } from './presentation/check-summary.ts'
import { worldSection } from './presentation/world-details.ts'
import { shownClaim } from './proved-claims.ts'
import { noisyProtocol } from './testing/noisy-protocol.ts'

async function checked(protocol: ReturnType<typeof noisyProtocol>) {
  const report = await check(protocol, { steps: 0 })
  const { subject } = await prepareCheck(protocol, {}, () => {})
  const { headline } = checkSummary(report, subject, 8)
  const details = worldSection(report, subject).rows.flatMap(({ lines }) => lines)
  return { report, headline, details: details.join('\n') }
}

test('if a timeout makes a world too large, two values and a crash are proved without it', async () => {
  const { report, headline, details } = await checked(noisyProtocol('timeouts', { atTimeout: 12 }))
  expect(report.verdict).toBe('held')
  expect(shownClaim(report.claims)).toMatchObject({
    world: 'two requests, a crash, no timeout, at any node',
    nodes: 3,
    decidedValues: 2,
    bounds: { crashes: 1, timeouts: 0 },
    conditions: { idleTimers: ['noise'] },
  })
  expect(report.leftOut).toContain('the timer noise')
  expect(headline).not.toContain('competing')
  expect(details).toContain('too large to explore in full')
  expect(details).not.toContain('--world')
})

test('a protocol whose listed worlds are small gets only their form with requests at any node', async () => {
  const { report } = await checked(noisyProtocol('quiet', {}))
  expect(report.worlds.map(({ name }) => name)).toEqual([
    'one request',
    'two requests',
    'two requests, a crash, a message lost',
    'two requests, two timeouts',
    'two requests, a crash, a message lost, at any node',
    'two requests, two timeouts, at any node',
  ])
})

test('a world in which only one of two values can be decided does not count as a proof for two', async () => {
  const protocol = noisyProtocol('biased', { ignores: (value) => value === 'b' })
  const { report, headline, details } = await checked(protocol)
  expect(report.verdict).toBe('held')
  expect(new Set(report.claims.map(({ decidedValues }) => decidedValues))).toEqual(new Set([1]))
  expect(headline).toContain('nothing is proved for two competing requests')
  expect(details).toContain('its requests never compete: only one of them is ever decided')
})

test('a check that finishes no world does not advise one of them', async () => {
  const { report } = await checked(noisyProtocol('flood', { atStart: 24 }))
  expect(report.verdict).toBe('inconclusive')
  expect(report.because).toContain('declare a smaller one in worlds')
  expect(report.because).not.toContain('--world')
})

test('the summary says if a crash and a timeout are proved only in separate worlds', async () => {
  const protocol = noisyProtocol('separate', {})
  const { subject } = await prepareCheck(protocol, {}, () => {})
  const together = await check(protocol, { steps: 0 })
  const claims = together.claims.map((claim) =>
    claim.bounds.crashes ? { ...claim, bounds: { ...claim.bounds, timeouts: 0 } } : claim,
  )
  const gapsOf = (report: typeof together) => checkSummary(report, subject, 8).rows.join()
  expect(gapsOf(together)).not.toContain('a crash and a timeout')
  expect(gapsOf({ ...together, claims })).toContain('a crash and a timeout together')
})
