import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect } from 'vitest'

const repository = join(import.meta.dirname, '../../../../..')

/** A folder with a copy of the benchmark's correct log, in which `from` is replaced. */
export function folderWithLog(from: string, to: string): string {
  const text = readFileSync(join(repository, 'bench/bugs/correct/snapshot-log.ts'), 'utf8')
  expect(text).toContain(from)
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'log.ts'), text.replace(from, to))
  return folder
}

/** A follower takes a snapshot's index, but not its state. */
export const withBrokenRestore = () => folderWithLog('this.host.application.restore(state)', '')
