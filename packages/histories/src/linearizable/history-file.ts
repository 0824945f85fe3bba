import { statSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { inputName, readFileOrStdin } from '@quorate/jobs/input/file-or-stdin'
import { isGzip } from '@quorate/jobs/input/file-signatures'
import { unreadableFile } from '@quorate/jobs/input/text-file'
import { decodeText } from '@quorate/operating-system/decode-text'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import type { MemoryLimit } from './memory-limit.ts'

/** The size of the largest history that is read: the operations of a larger one do not fit into memory. */
const maxBytes = 256 * 2 ** 20

/**
 * The text of a file, unpacked if it is a gzip archive; `-` is the standard input.
 * @throws UsageError if the file cannot be read, is too large or is not text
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
    return withUsageErrors(() => decodeText(plain, inputName(path)))
  } catch (error) {
    if (error instanceof UsageError) throw error
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge(path)
    throw unreadableFile(path, error)
  }
}

function tooLarge(path: string): UsageError {
  return new UsageError(
    `'${path}' is larger than ${maxBytes / 2 ** 20} MB: check it in parts, a key or an hour at a time`,
  )
}
