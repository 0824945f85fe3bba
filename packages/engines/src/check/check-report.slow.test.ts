import { expect, test } from 'vitest'
import { check } from './check.ts'

test('an interrupted check gives that as its reason, and not the limit of an earlier world', async () => {
  const controller = new AbortController()
  const report = await check('paxos', {
    states: 10,
    steps: 1e9,
    threads: 1,
    signal: controller.signal,
    // The check explores its worlds after the first few hundred simulations.
    onProgress: (line) => {
      if (/^simulations: ([4-9]\d\d|\d+,)/.test(line)) controller.abort()
    },
  })
  expect(report.worlds.at(-1)?.because).toContain('raise the limit')
  expect(report).toMatchObject({
    verdict: 'inconclusive',
    because: 'interrupted during the deep search; no violation so far',
  })
})
