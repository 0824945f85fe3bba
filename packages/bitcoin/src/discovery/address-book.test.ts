import { expect, test } from 'vitest'
import { AddressBook } from './address-book.ts'

test("a flood of addresses pushes out neither tried addresses nor one other peer's", () => {
  const book = new AddressBook()
  const [tried, heard] = [
    { host: '10.0.0.1', port: 2_000 },
    { host: '10.0.0.2', port: 2_000 },
  ]
  book.markTried(tried)
  book.learn(heard, '10.0.0.1')
  for (let port = 2_000; port < 4_000; port += 1)
    book.learn({ host: '10.6.6.6', port }, '10.0.0.66')
  expect(book.all.slice(0, 2)).toEqual([tried, heard])
  for (let port = 2_000; port < 4_000; port += 1)
    book.learn({ host: '10.6.6.7', port }, `10.0.1.${port % 200}`)
  expect([book.tried, book.untried.length]).toEqual([[tried], 500])
})
