import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { readPasswordFile } from './password-file.ts'

function read(content: string | Buffer): string {
  const path = join(temporaryDirectory(), 'password')
  writeFileSync(path, content)
  return readPasswordFile(path, (problem) => new Error(problem))
}

test("a password does not depend on the file's encoding or line endings", () => {
  const password = ' sé\u00a0“cret” '
  const marked = `\ufeff${password}\r\nmore`
  const wide = () => Buffer.from(marked, 'utf16le')
  for (const content of [password, `${password}\n`, marked, wide(), wide().swap16()])
    expect(read(content)).toBe(password)
})

test('a file without a readable password is refused', () => {
  expect(() => read('\nsecret')).toThrow('no password on its first line')
  expect(() => read(Buffer.from('sécret', 'latin1'))).toThrow('not UTF-8')
  expect(() => read(Buffer.from('secret', 'utf16le'))).toThrow(
    /password is not UTF-8 text: save it as UTF-8$/,
  )
  expect(() => read('secret\n'.repeat(10_000))).toThrow('too large')
})
