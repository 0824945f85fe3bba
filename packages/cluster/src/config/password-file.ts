import { closeSync, openSync, readSync } from 'node:fs'
import { decodeText, EncodingError } from '@quorate/operating-system/decode-text'

const maxBytes = 65_536

/**
 * The first line of a file, exactly as it is. Nodes and commands both use this, so they agree on a
 * password.
 * @param refuse builds the error from a description of the problem
 */
export function readPasswordFile(path: string, refuse: (problem: string) => Error): string {
  let text: string | undefined
  try {
    const bytes = beginningOf(path)
    if (bytes.length <= maxBytes) text = decodeText(bytes, path)
  } catch (error) {
    if (error instanceof EncodingError) throw refuse(error.message)
    throw refuse(`${path} cannot be read (${(error as NodeJS.ErrnoException).code})`)
  }
  if (text === undefined) throw refuse(`${path} is too large: a password file may have 64 KiB`)
  const [password] = text.split(/[\r\n]/)
  if (password) return password
  throw refuse(`${path} has no password on its first line`)
}

/** Reads one byte past the limit at most. A pipe or a device has no size, and may have no end. */
function beginningOf(path: string): Uint8Array {
  const bytes = new Uint8Array(maxBytes + 1)
  const file = openSync(path, 'r')
  try {
    for (let length = 0; ; ) {
      const read = readSync(file, bytes, length, bytes.length - length, null)
      if (read === 0) return bytes.subarray(0, length)
      length += read
    }
  } finally {
    closeSync(file)
  }
}
