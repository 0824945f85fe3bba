import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseLine } from './message.ts'

const exists = (name: string) => name === 'n0' || name === 'c1'

test.for([
  ['', 'an empty line'],
  ['starting up', 'not JSON: starting up. Standard output is only for messages'],
  ['[1]', 'not a message'],
  ['{"src":"n0","dest":"c1","body":[]}', 'not a message'],
  ['{"src":"n0","dest":"n7","body":{}}', '"dest" is not a node'],
  ['{"src":"","dest":"c1","body":{}}', '"src" is not a node'],
])('the line %j is refused', ([line = '', why = '']) => {
  expect(parseLine(line, exists)).toContain(why)
})

test('any line gives a message or a short reason', () => {
  const almost = fc
    .record({
      src: fc.constantFrom('n0', 7),
      dest: fc.constantFrom('c1', null),
      body: fc.jsonValue(),
    })
    .map((value) => JSON.stringify(value))
  fc.assert(
    fc.property(
      fc.oneof(fc.string({ maxLength: 2_000, size: 'max' }), fc.json(), almost),
      (line) => {
        const parsed = parseLine(line, exists)
        return typeof parsed === 'string'
          ? parsed.length < 400
          : parsed.src === 'n0' && parsed.dest === 'c1'
      },
    ),
  )
})
