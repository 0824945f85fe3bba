import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { SourceFile } from '../../../scripts/mutation/source-files.ts'

/** A correct protocol in one file. Its `path` is relative to `bench/bugs`. */
export interface Subject extends SourceFile {
  readonly name: string
  /** The parameters that make it correct. */
  readonly parameters: { readonly [name: string]: number }
  /** The parameters that the larger budget may lower, to reach the code that rarely runs. */
  readonly counts: readonly string[]
}

export const bugsFolder = join(import.meta.dirname, '..')

export function subjectAt(path: string, counts: readonly string[] = []): Subject {
  const text = readFileSync(join(bugsFolder, path), 'utf8')
  const parameters = text.includes('parameters.fixed') ? { fixed: 1 } : {}
  return { path, text, name: basename(path, '.ts'), parameters, counts }
}

/** The fixed versions of the published bugs. */
export function fixedVersions(): Subject[] {
  return globSync('{tuning,held-out}/*.ts', { cwd: bugsFolder })
    .sort()
    .map((path) => subjectAt(path))
}

export function logAndChains(): Subject[] {
  return [
    subjectAt('correct/snapshot-log.ts', ['snapshotEntries', 'maxBatchEntries', 'maxInFlight']),
    subjectAt('chains/proof-of-work.ts'),
    subjectAt('chains/clique.ts'),
  ]
}
