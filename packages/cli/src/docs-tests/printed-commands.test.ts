import { expect, test } from 'vitest'
import { brokenCommands } from '../testing/page-commands.ts'

/** A hundred commands one after the other: on a busy machine that takes its time. */
const timeoutMs = 900_000

test(
  'the commands of the README and the guide end as the pages say',
  async () => {
    expect(await brokenCommands(false)).toEqual([])
  },
  timeoutMs,
)
