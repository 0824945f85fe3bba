import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import { type Field, type Message, writeField } from './protobuf.ts'

const bytesPerStep = 256 << 10
const itemsPerStep = 2_000

/** An encoded message, in pieces. Each piece has a buffer of its own, which the receiver may free. */
export class Encoded {
  readonly pieces: Uint8Array[] = []
  length = 0

  add(piece: Uint8Array): void {
    if (piece.length > 0) this.pieces.push(piece)
    this.length += piece.length
  }
}

/** A piece is copied out of this writer before each pause, so all encodings can share it. */
const writer = new Writer()

/** For a message that is known to be short: `encodingInSteps` would cost several times as much. */
export function encodedAtOnce<T>(type: Message<T>, content: Partial<T>): Encoded {
  const encoded = new Encoded()
  encoded.add(type.encode(content))
  return encoded
}

/** Encodes a message whose lists may be very long, with pauses. The bytes are those of `type.encode`. */
export function* encodingInSteps<T>(
  type: Message<T>,
  content: Partial<T>,
): Generator<void, Encoded> {
  const encoded = new Encoded()
  const flush = () => {
    if (writer.length > 0) encoded.add(writer.finish())
    writer.reset()
  }
  writer.reset()
  for (const name in type.fields) {
    const field = type.fields[name] as Field<unknown>
    const value = (content as Record<string, unknown>)[name]
    if (value === undefined || value === field.initial) continue
    const inner = field.type.kind === 'nested' ? field.type.message() : undefined
    const mayBeLong = inner !== undefined && hasList(inner)
    let items = 0
    for (const item of field.isRepeated ? (value as Iterable<object>) : [value as object]) {
      if (mayBeLong) {
        flush()
        const part = yield* encodingInSteps(inner, item)
        writer.natural(field.number * 8 + field.wire)
        writer.natural(part.length)
        flush()
        for (const piece of part.pieces) encoded.add(piece)
        if (part.length > bytesPerStep / 16) yield
      } else writeField(writer, field, item)
      items += 1
      if (writer.length < bytesPerStep && items % itemsPerStep !== 0) continue
      flush()
      yield
    }
  }
  flush()
  return encoded
}

function hasList({ fields }: Message<unknown>): boolean {
  for (const name in fields) {
    const { isRepeated, type } = fields[name] as Field<unknown>
    if (isRepeated || (type.kind === 'nested' && hasList(type.message()))) return true
  }
  return false
}
