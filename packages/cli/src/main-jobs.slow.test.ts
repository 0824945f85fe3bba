// The other tests of the command run its bundle. A clone runs the sources, whose threads and processes start differently.

import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { describe, expect, onTestFinished, test } from 'vitest'
import { quorateOfClone, sourceLauncher } from './testing/command.ts'
import { testCurrency, testDesignJobs, testFirstJobs, testOtherJobs } from './testing/main-jobs.ts'

describe('from the sources', () => {
  test('the lab is built, and serves its page', async () => {
    const lab = spawn(process.execPath, [sourceLauncher, 'lab', '--no-open'], {
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    onTestFinished(() => void lab.kill('SIGINT'))
    const lines = createInterface({ input: lab.stdout })[Symbol.asyncIterator]()
    const { value: address = '' } = await lines.next()
    expect(await (await fetch(address)).text()).toContain('consensus')
  })

  // In CI, from-sources.slow.test.ts starts the hosts of a system.
  testFirstJobs(quorateOfClone, { tags: 'long' })
  testOtherJobs(quorateOfClone)
})

describe('further jobs from the sources', { tags: 'long' }, () => {
  testCurrency(quorateOfClone)
  testDesignJobs(quorateOfClone)
})
