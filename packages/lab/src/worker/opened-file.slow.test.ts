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

test('the operations of one process do not overlap, even if their timestamps are equal', async () => {
  const history = [
    { process: 0, f: 'write', value: 1, call: 1, return: 2 },
    { process: 0, f: 'write', value: 2, call: 2, return: 2 },
    { process: 0, f: 'write', value: 3, call: 2, return: 4 },
    { process: 1, f: 'read', value: 3, call: 2, return: 3 },
  ]
  const text = history.map((operation) => JSON.stringify(operation)).join('\n')
  const opened = await openedFile(new File([text], 'history.jsonl'))
  const operations = 'recording' in opened ? opened.recording.family.history?.operations : []
  const steps = operations?.map(({ callMicros, returnMicros = 0 }) => [
    callMicros / 1e6,
    returnMicros / 1e6,
  ])
  // The read still overlaps the first write, which returns at the time of the read's call.
  expect(steps?.sort()).toEqual([
    [0, 2],
    [1, 6],
    [3, 4],
    [5, 7],
  ])
})

test('a history ends at its violation, even if the process calls again at the same timestamp', async () => {
  const text = `{"process": 0, "f": "read", "value": 7, "call": 1, "return": 2}
    {"process": 0, "f": "write", "value": 1, "call": 2, "return": 3}`
  const opened = await openedFile(new File([text], 'history.jsonl'))
  expect('recording' in opened && opened.recording.steps.at(-1)?.title).toBe(
    'process 0 ends read → 7 (line 1)',
  )
})
