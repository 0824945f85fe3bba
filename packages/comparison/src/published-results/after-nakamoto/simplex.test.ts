import { expect, test } from 'vitest'
import { simplexReproductions } from './simplex.ts'

test.each(simplexReproductions)('$name agrees with the published figures', ({ run }) => {
  expect(run('quick').filter(({ agrees }) => !agrees)).toEqual([])
})
