import { expect, test } from 'vitest'
import { searchChoice } from './search-choice.ts'

test.for(['breadth-first', 'bitstate'] as const)(
  'a %s search accepts only one thread',
  (search) => {
    expect(searchChoice({ search, threads: 1 })).toMatchObject({ name: search, threads: 1 })
    expect(() => searchChoice({ search, threads: 2 })).toThrow('--threads goes with --search')
  },
)
