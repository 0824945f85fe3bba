/**
 * Each folder here has files that a release wrote, and in `programs` what its users could write. Never change them.
 * A file is left out if an earlier release wrote the same bytes, and the Raft and Multi-Paxos directories of 0.1.0 are
 * in `cluster/src/testing/format-1`. All keys and passwords in them were made for these tests.
 */
import { cpSync, globSync, readFileSync, statSync, symlinkSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect } from 'vitest'
import { temporaryFolder } from '../../../packages/operating-system/src/testing/temporary-folder.ts'

/** The files of all releases that match the pattern, such as `0.1.0/raft.trace`. */
export function released(pattern: string): string[] {
  const files = globSync(`[0-9]*/${pattern}`, { cwd: import.meta.dirname })
  if (files.length === 0) throw new Error(`no release has a file ${pattern}`)
  return files.sort()
}

/** The path of a copy, which is deleted after the test. */
export function copyOf(file: string): string {
  const copy = join(temporaryFolder(), basename(file))
  cpSync(join(import.meta.dirname, file), copy, { recursive: true })
  return copy
}

/** A copy of a folder of programs, which can import libraries such as etcd3. */
export function projectOf(folder: string): string {
  const copy = copyOf(folder)
  symlinkSync(join(import.meta.dirname, '../../../node_modules'), join(copy, 'node_modules'))
  return copy
}

/** The bytes of a stored file. */
export function bytesOf(file: string): Buffer {
  return readFileSync(join(import.meta.dirname, file))
}

/** Checks that a copy still has every file of the stored folder, byte for byte. */
export function expectUnchanged(copy: string, folder: string): void {
  const stored = join(import.meta.dirname, folder)
  const changed = globSync('**', { cwd: stored })
    .filter((file) => statSync(join(stored, file)).isFile())
    .filter((file) => !readFileSync(join(copy, file)).equals(bytesOf(join(folder, file))))
  expect(changed).toEqual([])
}
