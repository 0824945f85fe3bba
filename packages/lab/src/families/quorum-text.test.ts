import { expect, test } from 'vitest'
import { quorumText } from './quorum-text.ts'

test('a count that exceeds its quorum is not written as a part of it', () => {
  const texts = [2, 3, 4].map((count) => quorumText(count, 3))
  expect(texts).toEqual(['2 of 3', '3 of 3', '4 (3 needed)'])
})
