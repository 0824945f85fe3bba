import { basename } from 'node:path'
import { expect, test } from 'vitest'
import { slotNumbered, slotsOf } from './slots.ts'

test('the slots have campaign files, and files with long tests of their own or imported ones', () => {
  const names = slotsOf().flatMap(({ files }) => files.map((file) => basename(file)))
  expect(names).toEqual(
    expect.arrayContaining([
      'install.campaign.ts',
      'chaos.test.ts',
      'raft.exploration.test.ts',
      'all-chapters.test.ts',
    ]),
  )
  expect(names).not.toContain('slots.test.ts')
})

test('every test of every file is in exactly one slot', () => {
  const files = [
    'planted-bugs.campaign.ts',
    ...Array.from({ length: 20 }, (_, i) => `${i}.test.ts`),
  ]
  const slots = slotsOf(files)
  for (const file of files) {
    const own = slots.filter((slot) => slot.files.includes(file))
    for (let position = 0; position < 20; position += 1)
      expect(own.filter(({ part, parts }) => position % parts === part)).toHaveLength(1)
  }
})

test.for(['0', '1000', 'all'])('the slot %s is refused', (number) => {
  expect(() => slotNumbered(number)).toThrow(/it must be from 1 to \d+$/)
})
