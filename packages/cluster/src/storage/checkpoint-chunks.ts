import {
  encode,
  type FieldObject,
  type FieldOperations,
  type Type,
  Writer,
} from '@quorate/protocol-api'

const pieceBytes = 64 << 10

/**
 * The bytes that `fields.write` would produce now, in chunks. A list, such as a protocol's log, is only
 * copied now, and is encoded lazily.
 */
export function checkpointChunks(fields: FieldOperations, node: FieldObject): Iterable<Uint8Array> {
  const parts = fields.types.map((type, index) => {
    const value = node[fields.names[index] as string]
    return type.element
      ? listPieces(type.element, type.copy(value) as unknown[])
      : [encode(type, value)]
  })
  return (function* inOrder() {
    for (const part of parts) yield* part
  })()
}

function* listPieces(
  element: Type<unknown>,
  values: readonly unknown[],
): Generator<Uint8Array, void> {
  const writer = new Writer()
  writer.natural(values.length)
  for (const value of values) {
    element.write(writer, value)
    if (writer.length < pieceBytes) continue
    yield writer.finish()
    writer.reset()
  }
  yield writer.finish()
}
