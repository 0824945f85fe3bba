import { isUtf8 } from 'node:buffer'
import { createReadStream } from 'node:fs'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { isGzip, wideEncoding } from './file-signatures.ts'
import { unreadableFile } from './text-file.ts'

const chunkSize = 2 ** 18

/**
 * The text of a file of any size, in pieces. The file may be gzipped, and `-` is the standard input.
 * @throws UsageError if the file cannot be read
 */
export async function* textPieces(path: string): AsyncGenerator<string> {
  const source = path === '-' ? process.stdin : createReadStream(path, { highWaterMark: chunkSize })
  try {
    const raw = await peeked(source)
    // The gunzip stream reports errors of the pipeline to its reader, so the callback has nothing to do.
    const plain = isGzip(raw.head)
      ? await peeked(pipeline(raw.chunks, createGunzip({ chunkSize }), () => undefined))
      : raw
    const encoding = wideEncoding(plain.head)
    yield* encoding === undefined ? narrowText(plain.chunks) : wideText(plain.chunks, encoding)
  } catch (error) {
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

async function* wideText(chunks: AsyncIterable<Buffer>, encoding: string): AsyncGenerator<string> {
  const decoder = new TextDecoder(encoding)
  for await (const chunk of chunks) yield decoder.decode(chunk, { stream: true })
  yield decoder.decode()
}

/**
 * Decodes UTF-8. Other bytes come from some old code page, and are decoded one by one: the characters may
 * be wrong, but different texts stay different.
 */
async function* narrowText(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const decoded = (bytes: Buffer) => bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')
  let rest: Buffer = Buffer.alloc(0)
  for await (const chunk of chunks) {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
    // The last character may continue in the next chunk, so it waits if it has several bytes.
    const lead = bytes.subarray(-3).findLastIndex((byte) => byte >= 0xc0)
    const end = lead < 0 ? bytes.length : Math.max(0, bytes.length - 3) + lead
    rest = bytes.subarray(end)
    yield decoded(bytes.subarray(0, end))
  }
  yield decoded(rest)
}
