import { describe, expect, it } from 'vitest'
import { breakages } from './testing/broken-hosts.ts'
import { dutyTests, hostConformance } from './testing/host-conformance.ts'

/** Runs only the tests that should detect the breakage, and returns those that fail. */
async function failuresOf({ host, detectedBy }: (typeof breakages)[number]): Promise<string[]> {
  const failed: string[] = []
  for (const test of hostConformance(host)) {
    const name = test.name.replace(/^duty \d: it /, '')
    if (!detectedBy.includes(name)) continue
    try {
      await test.run()
    } catch {
      failed.push(name)
    }
  }
  return failed
}

describe('the conformance suite detects a host that', () => {
  for (const breakage of breakages) {
    it(breakage.name, async () => {
      const failed = await failuresOf(breakage)
      expect(failed).toEqual(expect.arrayContaining([...breakage.detectedBy]))
    })
  }
})

describe('every test of the conformance suite', () => {
  it('detects at least one broken host', () => {
    const seen = new Set(breakages.flatMap(({ detectedBy }) => detectedBy))
    expect(dutyTests.map(({ name }) => name).filter((name) => !seen.has(name))).toEqual([])
  })
})
