import { readFileSync } from 'node:fs'

/**
 * The first line of a file, exactly as it is. Nodes and commands both use this, so they agree on a password.
 * @param refuse makes the error, given what is wrong with the file
 */
export function readPasswordFile(path: string, refuse: (problem: string) => Error): string {
  let text: string
  try {
    const bytes = readFileSync(path)
    // Windows PowerShell writes UTF-16 with a byte-order mark.
    const encoding = bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8'
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch (error) {
    const { syscall, code } = error as NodeJS.ErrnoException
    throw refuse(`${path} ${syscall ? `cannot be read (${code})` : 'is not UTF-8 text'}`)
  }
  const [password] = text.split(/[\r\n]/)
  if (password) return password
  throw refuse(`${path} has no password on its first line`)
}
