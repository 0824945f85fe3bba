import { createReadStream } from 'node:fs'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { decodeTextStream, EncodingError } from '@quorate/operating-system/decode-text'
import { UsageError } from '@quorate/primitives/usage-error'
import { inputName } from './file-or-stdin.ts'
import { isGzip } from './file-signatures.ts'
import { unreadableFile } from './text-file.ts'

const chunkSize = 2 ** 18

/**
 * The text of a file of any size, in pieces. The file may be gzipped, and `-` is the standard input.
 * @throws UsageError if the file cannot be read, or is not text
 */
export async function* textPieces(path: string): AsyncGenerator<string> {
  const source = path === '-' ? process.stdin : createReadStream(path, { highWaterMark: chunkSize })
  try {
    const raw = await peeked(source)
    // The gunzip stream reports errors of the pipeline to its reader, so the callback has nothing to do.
    const plain = isGzip(raw.head)
      ? pipeline(raw.chunks, createGunzip({ chunkSize }), () => undefined)
      : raw.chunks
    yield* decodeTextStream(plain, inputName(path))
  } catch (error) {
    if (error instanceof EncodingError) throw new UsageError(error.message)
    const isDamaged = (error as NodeJS.ErrnoException).code?.startsWith('Z_')
    throw unreadableFile(path, isDamaged ? 'the gzip archive is damaged or cut off' : error)
  } finally {
    source.destroy()
  }
}

/** Reads the first two bytes of a stream, if it has as many. `chunks` still begins with them. */
async function peeked(
  stream: AsyncIterable<Buffer>,
): Promise<{ head: Buffer; chunks: AsyncIterable<Buffer> }> {
  const iterator = stream[Symbol.asyncIterator]()
  let head = Buffer.alloc(0)
  while (head.length < 2) {
    const next = await iterator.next()
    if (next.done) break
    head = Buffer.concat([head, next.value])
  }
  async function* chunks() {
    yield head
    yield* { [Symbol.asyncIterator]: () => iterator }
  }
  return { head, chunks: chunks() }
}
