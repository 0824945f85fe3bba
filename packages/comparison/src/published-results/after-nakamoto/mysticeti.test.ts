import { expect, test } from 'vitest'
import { mysticetiReproductions } from './mysticeti.ts'

test('a leader’s block commits in three message delays, and the others in four or five', () => {
  const rows = mysticetiReproductions.flatMap((reproduction) => reproduction.run('quick'))
  expect(rows.map(({ ours }) => Math.round(ours))).toEqual([3, 4, 5, 3, 4, 5])
  expect(rows.filter(({ agrees }) => !agrees)).toEqual([])
})
