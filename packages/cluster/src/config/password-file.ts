import { closeSync, openSync, readSync } from 'node:fs'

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
    // Windows PowerShell writes UTF-16 with a byte-order mark.
    const encoding = bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8'
    if (bytes.length <= maxBytes) text = new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch (error) {
    const { syscall, code } = error as NodeJS.ErrnoException
    throw refuse(`${path} ${syscall ? `cannot be read (${code})` : 'is not UTF-8 text'}`)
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
