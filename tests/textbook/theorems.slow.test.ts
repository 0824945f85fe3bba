import { describe, test } from 'vitest'
import { cases } from './testing/cases.ts'
import { pairs } from './testing/pairs.ts'
import { expectVerdict } from './testing/textbook-case.ts'

for (const [name, table] of Object.entries({ 'textbook cases': cases, 'further pairs': pairs })) {
  describe(`a cheap check agrees with the ${name}`, () => {
    for (const one of table.filter(({ cheap }) => cheap))
      test(`${one.file}: ${one.theorem}`, () => expectVerdict(one, { ...one.cheap, threads: 1 }))
  })
}
