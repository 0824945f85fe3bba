import { expect, test } from 'vitest'
import { nameInWords } from './name-in-words.ts'

test.for([
  ['lastLogIndex', 'last log index'],
  ['lockedQC', 'locked QC'],
  ['highQCView', 'high QC view'],
  ['view_change', 'view change'],
] as const)('%s reads as “%s”', ([name, words]) => {
  expect(nameInWords(name)).toBe(words)
})
