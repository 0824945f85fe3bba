import { mixBytes } from '@quorate/protocol-api/contract/schema/hash'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'

const writer = new Writer()

/** Hashes what `write` writes: the contents of a value, without anything that it has cached. */
export function contentHash(write: (writer: Writer) => void): number {
  writer.reset()
  write(writer)
  return mixBytes(0, writer.buffer.subarray(0, writer.length))
}
