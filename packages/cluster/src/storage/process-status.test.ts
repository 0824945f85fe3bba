import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { statusByPs } from './process-status.ts'

test.runIf(existsSync('/bin/ps'))(
  'ps gives a start in one word, and none for a process that has ended (needs /bin/ps)',
  () => {
    expect(statusByPs(process.pid)).toEqual({
      isZombie: false,
      start: expect.stringMatching(/^\w{3}-\w{3}-\d+-[\d:]{8}-\d{4}$/),
    })
    expect(statusByPs(spawnSync(process.execPath, ['-e', '']).pid)).toBeUndefined()
  },
)
