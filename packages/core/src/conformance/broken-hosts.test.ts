import { describe, expect, it } from 'vitest'
import { breakages } from './testing/broken-hosts.ts'
import { dutyTests, hostConformance } from './testing/host-conformance.ts'

async function failuresOf(host: (typeof breakages)[number]['host']): Promise<string[]> {
  const failed: string[] = []
  for (const { name, run } of hostConformance(host)) {
    try {
      await run()
    } catch {
      failed.push(name.replace(/^duty \d: it /, ''))
    }
  }
  return failed
}

describe('the conformance suite detects a host that', () => {
  for (const { name, detectedBy, host } of breakages) {
    it(name, async () => {
      const failed = await failuresOf(host)
      expect(failed).toEqual(expect.arrayContaining([...detectedBy]))
    })
  }
})

describe('every test of the conformance suite', () => {
  it('detects at least one broken host', () => {
    const seen = new Set(breakages.flatMap(({ detectedBy }) => detectedBy))
    expect(dutyTests.map(({ name }) => name).filter((name) => !seen.has(name))).toEqual([])
  })
})
