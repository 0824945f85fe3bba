import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { brokenCommands } from './testing/page-commands.ts'
import { expectedOf } from './testing/printed-command-exceptions.ts'
import { printedCommands } from './testing/printed-commands.ts'

/** The test runs a hundred commands in sequence, which is slow on a busy machine. */
const timeoutMs = 900_000

test(
  'the commands in the README and the guide exit as documented',
  async () => {
    const quick = printedCommands(temporaryFolder()).filter(({ words }) => {
      const { isLong, isElsewhere } = expectedOf(words.join(' '))
      return !isLong && !isElsewhere
    })
    expect(await brokenCommands(quick)).toEqual([])
  },
  timeoutMs,
)
