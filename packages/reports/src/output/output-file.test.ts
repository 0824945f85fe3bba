import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { OutputFile } from './output-file.ts'

test('creates the file only on write, with the right mode and no temporary file', () => {
  const folder = temporaryFolder()
  const file = new OutputFile(join(folder, 'result'), 0o600)
  expect(readdirSync(folder)).toEqual([])
  file.write(Uint8Array.of(1))
  expect(readdirSync(folder)).toEqual(['result'])
  expect(statSync(join(folder, 'result')).mode & 0o777).toBe(0o600)
})
