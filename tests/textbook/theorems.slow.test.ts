import { describe, test } from 'vitest'
import { cases } from './testing/cases.ts'
import { expectVerdict } from './testing/textbook-case.ts'

describe('a cheap check agrees with the textbook cases', () => {
  for (const one of cases)
    test(`${one.file}: ${one.theorem}`, () => expectVerdict(one, { ...one.cheap, threads: 1 }))
})
