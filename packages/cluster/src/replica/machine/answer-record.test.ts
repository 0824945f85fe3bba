import { expect, test } from 'vitest'
import { temporaryDirectory } from '../../testing/temporary-directory.ts'
import { AnswerRecord } from './answer-record.ts'
import { MachineFile } from './machine-file.ts'
import type { MachineParts } from './machine-parts.ts'
import { versionsOf } from './versions.ts'

const releaseOf = (add: () => number) => {
  const versions = versionsOf({ state: {}, commands: { add } })
  return { versions, text: [versions[0]?.code.commands.get('add')?.fingerprint as number] }
}
const [first, second] = [releaseOf(() => 1), releaseOf(() => 2)]

function prepare() {
  const directory = temporaryDirectory()
  const members = [{ id: 1n }, { id: 2n }, { id: 3n }]
  /** Starts a release, lets `live` act on its record, and ends it as a crash would. */
  const run = async ({ versions }: typeof first, live = (_: AnswerRecord) => {}) => {
    const file = new MachineFile(directory)
    const parts = { file, machine: { versions }, node: { members: { list: () => members } } }
    const record = new AnswerRecord(parts as object as MachineParts)
    await record.starting()
    live(record)
    await file.close()
    return record
  }
  return { run, members }
}

test('a replica may have answered with the code that it has run since its last clean stop', async () => {
  const { run } = prepare()
  expect((await run(first)).mayHaveAnswered(second.text)).toBe(true)
  await run(first, (record) => record.compared(false))
  expect((await run(second)).mayHaveAnswered(first.text)).toBe(true)
  await run(first, (record) => record.closed())
  expect((await run(second)).mayHaveAnswered(first.text)).toBe(false)
  // A crash, or a stop with unvouched changes, does not make it a witness of other code.
  expect((await run(second)).mayHaveAnswered(first.text)).toBe(false)
  expect((await run(first)).mayHaveAnswered(second.text)).toBe(true)
})

test('a member that was removed may have answered, until something vouches for the state', async () => {
  const { run, members } = prepare()
  await run(first, (record) => record.closed())
  const record = await run(second)
  members.pop()
  expect(record.mayHaveAnswered(first.text)).toBe(true)
  record.compared(true)
  expect(record.mayHaveAnswered(first.text)).toBe(true)
  record.compared(false)
  expect(record.mayHaveAnswered(first.text)).toBe(false)
})
