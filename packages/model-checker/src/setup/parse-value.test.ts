import {
  bigNatural,
  bool,
  bytes,
  int,
  list,
  natural,
  oneOf,
  option,
  shared,
  struct,
  type Type,
  text,
  toHex,
  union,
} from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseValue } from './parse-value.ts'

const Book = shared('Book', { version: natural, content: bytes })
const Command = union({
  move: { to: option(natural), by: list(struct({ steps: int, name: text })) },
  store: { book: Book, urgent: bool, amount: bigNatural, mode: oneOf('fast', 'safe') },
}) as Type<unknown>
const parse = (data: unknown) => parseValue(Command, data, 'command')
const store = {
  kind: 'store',
  book: { version: 1, content: 'ab' },
  urgent: true,
  amount: 5,
  mode: 'safe',
}

test('a command is read from JSON data, with bytes as text or in hexadecimal', () => {
  expect(parse({ kind: 'move', by: [{ steps: -2, name: 'x' }] })).toEqual({
    kind: 'move',
    to: undefined,
    by: [{ steps: -2, name: 'x' }],
  })
  fc.assert(
    fc.property(fc.uint8Array(), fc.bigInt({ min: 0n }), (content, amount) => {
      const data = {
        ...store,
        book: { version: 1, content: { hex: toHex(content) } },
        amount: `${amount}`,
      }
      expect(
        Command.equal(parse(data), { ...store, book: Book({ version: 1, content }), amount }),
      ).toBe(true)
    }),
  )
  expect(parse(store)).toMatchObject({ book: { content: Uint8Array.of(97, 98) }, amount: 5n })
})

test.for([
  [{}, 'command.kind is missing: it must be one of move, store'],
  [{ kind: 'jump' }, 'command.kind must be one of move, store, not "jump"'],
  [{ kind: 'move' }, 'command.by is missing'],
  [{ kind: 'move', by: [], too: 1 }, "command has the unknown field 'too'"],
  [{ kind: 'move', by: [], to: -1 }, 'command.to must be natural, not -1'],
  [{ kind: 'move', by: [], to: '1' }, 'command.to must be natural, not "1"'],
  [{ kind: 'move', by: [{ steps: 1, name: 2 }] }, 'command.by[0].name must be text, not 2'],
  [{ ...store, mode: 'slow' }, 'command.mode must be fast | safe'],
  [{ ...store, book: { version: 1, content: 7 } }, 'command.book.content must be text, or such as'],
] as const)('%j is rejected with the path of the invalid field', ([data, message]) => {
  expect(() => parse(data)).toThrow(message)
})

test('a protocol without commands takes none', () => {
  expect(() => parseValue(union({}), { kind: 'x' }, 'command')).toThrow('declares no kind')
})

test('any JSON in any field is either parsed or rejected with a RangeError', () => {
  fc.assert(
    fc.property(fc.constantFrom(...Object.keys(store)), fc.jsonValue(), (field, value) => {
      try {
        Command.hash(0, parse({ ...store, [field]: value }))
      } catch (error) {
        expect(error).toBeInstanceOf(RangeError)
      }
    }),
    { numRuns: 500 },
  )
})
