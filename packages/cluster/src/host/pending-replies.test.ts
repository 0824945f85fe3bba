import { expect, test } from 'vitest'
import { PendingReplies } from './pending-replies.ts'

test('each request gets its latest callback once, even when hashes collide', () => {
  const answers = new PendingReplies()
  const earlier = () => {}
  const all = Array.from({ length: 20_000 }, (_, i) => ({
    request: { client: 2 ** 40 + (i % 100), sequence: Math.floor(i / 100) },
    answer: () => {},
  }))
  for (const { request } of all) answers.set(request, earlier)
  for (const { request, answer } of all) answers.set(request, answer)
  expect(all.filter(({ request }) => answers.take(request, earlier))).toEqual([])
  expect(all.filter(({ request, answer }) => answers.take({ ...request }) !== answer)).toEqual([])
  expect(all.filter(({ request }) => answers.take(request))).toEqual([])
})
