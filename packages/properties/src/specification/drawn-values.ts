import type { Random } from '@quorate/primitives/random'
import { utf8Bytes } from '@quorate/primitives/utf8'
import type { NodeId, Type } from '@quorate/protocol-api'

type Fields = NonNullable<Type<unknown>['fields']>

/** Few values, so that commands often concern the same key. Zero is rare, since it is also every field's initial value. */
const numbers = [0, 1, 1, 1, 2, 2, 2, 3, 3, 3]
const texts = ['a', 'b', 'c']
const maxElements = 2

/** Draws the fields of a struct, or of one kind of a union. */
export function drawFields(fields: Fields, random: Random, nodes: readonly NodeId[]): object {
  return Object.fromEntries(
    Object.entries(fields).map(([name, type]) => [name, drawValue(type, random, nodes)]),
  )
}

function drawValue(type: Type<unknown>, random: Random, nodes: readonly NodeId[]): unknown {
  const { present, element, names, fields, alternatives } = type
  if (present) return random.bernoulli(0.3) ? undefined : drawValue(present, random, nodes)
  if (names) return random.pick(names)
  if (alternatives) {
    const [kind, ofKind] = random.pick(Object.entries(alternatives))
    return { kind, ...drawFields(ofKind, random, nodes) }
  }
  if (fields) {
    const drawn = drawFields(fields, random, nodes)
    // A shared type is also the constructor of its values.
    return typeof type === 'function' ? (type as (fields: object) => unknown)(drawn) : drawn
  }
  if (type.name === 'ascending nodes') return nodes.filter(() => random.bernoulli(0.5))
  if (element) {
    const length = random.below(maxElements + 1)
    return Array.from({ length }, () => drawValue(element, random, nodes))
  }
  switch (type.name) {
    case 'natural':
      return random.pick(numbers)
    case 'int':
      return random.pick([...numbers, -1, -2])
    case 'bigNatural':
      return BigInt(random.pick(numbers))
    case 'nodeId':
      return random.pick(nodes)
    case 'bool':
      return random.bernoulli(0.5)
    case 'text':
      return random.pick(texts)
    case 'bytes':
      return utf8Bytes(random.pick(texts))
    default:
      return type.initial()
  }
}
