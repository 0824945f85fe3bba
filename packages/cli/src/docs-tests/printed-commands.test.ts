import { expect, test } from 'vitest'
import { brokenCommands } from '../testing/page-commands.ts'

/** The test runs a hundred commands in sequence, which is slow on a busy machine. */
const timeoutMs = 900_000

test(
  'the commands in the README and the guide exit as documented',
  async () => {
    expect(await brokenCommands(false)).toEqual([])
  },
  timeoutMs,
)
