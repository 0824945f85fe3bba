import { mixBytes } from '../../model/schema/hash.ts'
import { Writer } from '../../model/schema/writer.ts'

const writer = new Writer()

/** A hash of what `write` writes: of all that a value contains, but not of what it has cached about itself. */
export function contentHash(write: (writer: Writer) => void): number {
  writer.reset()
  write(writer)
  return mixBytes(0, writer.buffer.subarray(0, writer.length))
}
