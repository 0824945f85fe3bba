import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

export function syncDirectory(path: string): void {
  const directory = openSync(path, 'r')
  fsyncSync(directory)
  closeSync(directory)
}

/** Replaces a file atomically and durably. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.next`, text, { flush: true })
  renameSync(`${path}.next`, path)
  syncDirectory(dirname(path))
}
