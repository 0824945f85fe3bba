import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs'
import { decodeText } from '@quorate/operating-system/decode-text'
import { similarFile } from '@quorate/operating-system/similar-file'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'

/** More than any useful file has: a network of 1,000 regions takes 7 MB. */
const maxFileBytes = 32_000_000

/**
 * The text of a file that a person has typed or saved.
 * @throws UsageError that names the file, if it is unreadable, too large or not text
 */
export function readText(path: string): string {
  const bytes = readBytes(path)
  return plainText(withUsageErrors(() => decodeText(bytes, path)))
}

function readBytes(path: string): Uint8Array {
  try {
    const bytes =
      statSync(path).size > maxFileBytes ? undefined : readAtMost(path, maxFileBytes + 1)
    if (bytes && bytes.length <= maxFileBytes) return bytes
  } catch (error) {
    throw unreadableFile(path, error)
  }
  throw new UsageError(`${path} is too large: such a file may have ${maxFileBytes / 1e6} MB`)
}

/** The error for a file that the user has named, and that cannot be read. */
export function unreadableFile(path: string, error: unknown, advice = ''): UsageError {
  return new UsageError(`cannot read '${path}': ${plainReason(error)}${advice}${similarFile(path)}`)
}

/** A pipe or a device has no size, and may have no end. */
function readAtMost(path: string, maxBytes: number): Uint8Array {
  const file = openSync(path, 'r')
  try {
    // The system provides the memory only as it is written to.
    const buffer = Buffer.allocUnsafeSlow(maxBytes)
    let length = 0
    for (let read = -1; read !== 0 && length < maxBytes; length += read)
      read = readSync(file, buffer, length, maxBytes - length, null)
    return buffer.subarray(0, length)
  } finally {
    closeSync(file)
  }
}

/** Unifies line ends and accents, and drops the Markdown fence (```) of a text that was copied with it. */
function plainText(text: string): string {
  return text
    .replace(/\r\n?/g, '\n')
    .replace(/^```\w*[ \t]*$/gm, '')
    .normalize('NFC')
}

/** Whether the path is a regular file. Input from a pipe cannot be read twice. */
export function canBeReadAgain(path: string): boolean {
  return existsSync(path) && statSync(path).isFile()
}
