import { expect, test } from 'vitest'
import { bytes, list, natural, option, struct, type Type, text, union } from './index.ts'
import { checkMatches } from './mismatch.ts'

const message = union({
  append: { entries: list(struct({ term: natural, body: bytes })), note: option(text) },
}) as Type<unknown>
const entry = { term: 1, body: new Uint8Array(1) }

test('a value of the declared type passes', () => {
  expect(() => checkMatches(message, { kind: 'append', entries: [entry] }, 'm')).not.toThrow()
})

test.each([
  [undefined, 'm is undefined, but its type is { kind: append }'],
  [{ kind: 'toString' }, "m.kind is 'toString', but it must be one of append"],
  [{ kind: 'append' }, 'm.entries is undefined, but its type is list({term, body})'],
  [{ kind: 'append', entries: [entry, { ...entry, term: 1.5 }] }, 'm.entries[1].term is 1.5, but'],
  [{ kind: 'append', entries: [{ ...entry, body: [1] }] }, 'm.entries[0].body is an array, but'],
  [{ kind: 'append', entries: [], note: null }, 'm.note is null, but its type is text'],
])('reports the first invalid part of %j', (value, complaint) => {
  expect(() => checkMatches(message, value, 'm')).toThrow(complaint)
})
