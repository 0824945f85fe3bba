import { describe, test } from 'vitest'
import { expectHeld, expectViolated, lacksRedis, testSystem } from './testing/run.ts'

function testVariants(...variants: string[]): void {
  describe.for(variants)('%s', (VARIANT) => {
    test.for(['start', 'command'])('the default search finds the bug in %s', async (LAUNCH) => {
      expectViolated(await testSystem('first-start', { VARIANT, LAUNCH }))
    })

    test.for(['start', 'command'])('the corrected twin holds in %s', async (LAUNCH) => {
      expectHeld(await testSystem('first-start', { VARIANT, LAUNCH, FIXED: '1' }))
    })
  })
}

describe('a migration of files', () => {
  testVariants('directory-then-data', 'half-written-file', 'version-before-last-table')
})

describe.skipIf(lacksRedis)('a migration of Redis (needs redis-server)', () => {
  testVariants('flag-then-seed', 'lock-without-expiry')
})
