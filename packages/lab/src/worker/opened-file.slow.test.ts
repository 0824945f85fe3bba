import { expect, test } from 'vitest'
import { openedFile } from './opened-file.ts'

test.each([
  [1, 'inconclusive'],
  [2, 'violated'],
])(
  'a Jepsen log that reads nil after a write, and then %i, is %s, as in the command',
  async (value, status) => {
    const log = `0 :invoke :write 1
      0 :ok :write 1
      1 :invoke :read nil
      1 :ok :read nil
      1 :invoke :read nil
      1 :ok :read ${value}`
    const opened = await openedFile(new File([log], 'history.log'))
    expect('recording' in opened && opened.recording.verdicts.at(-1)?.status).toBe(status)
  },
)
