import { statSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { readFileOrStdin } from '../input/file-or-stdin.ts'
import { isGzip, wideEncoding } from '../input/file-signatures.ts'
import { unreadableFile } from '../input/text-file.ts'
import { UsageError } from '../usage-error.ts'
import type { MemoryLimit } from './memory-limit.ts'

/** The size of the largest history that is read: the operations of a larger one do not fit into memory. */
const maxBytes = 256 * 2 ** 20

/**
 * The text of a file, unpacked if it is a gzip archive; `-` is the standard input.
 * @throws UsageError if the file cannot be read, or is too large
 */
export async function historyText(path: string, memory: MemoryLimit): Promise<string> {
  try {
    const status = path === '-' ? undefined : statSync(path)
    if (status?.isFile() && status.size > maxBytes) throw tooLarge(path)
    if (status?.isFile()) memory.checkHistory(path, status.size)
    const bytes = await readFileOrStdin(path)
    if (bytes.length > maxBytes) throw tooLarge(path)
    const plain = isGzip(bytes) ? gunzipSync(bytes, { maxOutputLength: maxBytes }) : bytes
    memory.checkHistory(path, plain.length)
    return textOf(plain)
  } catch (error) {
    if (error instanceof UsageError) throw error
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge(path)
    throw unreadableFile(path, error)
  }
}

/**
 * Decodes UTF-16 if there is a byte-order mark, or if every other byte is zero, as PowerShell writes it;
 * otherwise UTF-8. A text that is neither comes from a system with some old code page. It is decoded
 * byte by byte: the characters may be wrong, but equal texts stay equal and different ones different.
 */
function textOf(bytes: Buffer): string {
  const encoding = wideEncoding(bytes)
  if (encoding !== undefined) return new TextDecoder(encoding).decode(bytes)
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes)
  } catch {
    return new TextDecoder('windows-1252').decode(bytes)
  }
}

function tooLarge(path: string): UsageError {
  return new UsageError(
    `'${path}' is larger than ${maxBytes / 2 ** 20} MB: check it in parts, a key or an hour at a time`,
  )
}
