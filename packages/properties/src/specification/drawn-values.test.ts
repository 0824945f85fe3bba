import { Random } from '@quorate/primitives/random'
import {
  bigNatural,
  bool,
  bytes,
  decode,
  encode,
  int,
  list,
  natural,
  nodeId,
  oneOf,
  option,
  requestId,
  shared,
  struct,
  type Type,
  text,
  union,
} from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { drawFields } from './drawn-values.ts'

const fields = {
  natural,
  int,
  bigNatural,
  bool,
  text,
  bytes,
  nodeId,
  requestId,
  colour: oneOf('red', 'blue'),
  nested: list(option(union({ point: { at: shared('Point', { x: int }) }, nothing: {} }))),
}

test('drawn fields are values of their types', () => {
  const type = struct(fields) as Type<unknown>
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const drawn = drawFields(fields as never, new Random(seed), [0, 1])
      expect(type.equal(decode(type, encode(type, drawn)), drawn)).toBe(true)
      expect([0, 1]).toContain((drawn as { nodeId: number }).nodeId)
    }),
    { seed: 1 },
  )
})
