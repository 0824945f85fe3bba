import { mixBytes } from '../../model/schema/hash.ts'
import { Writer } from '../../model/schema/writer.ts'

const writer = new Writer()

/** Hashes what `write` writes: the contents of a value, without anything that it has cached. */
export function contentHash(write: (writer: Writer) => void): number {
  writer.reset()
  write(writer)
  return mixBytes(0, writer.buffer.subarray(0, writer.length))
}
