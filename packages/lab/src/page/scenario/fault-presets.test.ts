import { expect, test } from 'vitest'
import { faultPresetsFor } from './fault-presets.ts'

test("the faults of a user's chain follow its block interval", () => {
  const presets = faultPresetsFor(
    { name: './mine.ts', shape: 'chain', blockIntervalMicros: 2e6 },
    4,
  )
  expect(presets.flatMap(({ settings }) => settings).join()).toContain('partition:0|1,2,3@1s+24s')
})
