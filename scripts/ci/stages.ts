/** The stages of CI in the current folder: one for each package, and one for each other top-level folder with tests. */
import { globSync, readFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { testFiles } from './test-files.ts'

interface Manifest {
  readonly name: string
  readonly description: string
  readonly dependencies?: object
  readonly devDependencies?: object
}

/** The manifests of the packages, by the names of their stages. */
export const manifests = new Map<string, Manifest>(
  globSync('packages/*/package.json')
    .sort()
    .map((path) => [basename(dirname(path)), JSON.parse(readFileSync(path, 'utf8'))]),
)

/** The linters check all files, so their stage runs whatever has changed. */
export const lintStage = 'lint'

export const stageNames = [
  ...new Set([lintStage, ...manifests.keys(), ...testFiles().map(stageOf).sort()]),
]

/** The name of a file's package or top-level folder. Every test file has a stage of that name. */
export function stageOf(file: string): string {
  return file.replace(/^packages\//, '').replace(/\/.*/, '')
}

export function descriptionOf(stage: string): string {
  if (stage === lintStage) return 'The linters, the type checker, and the tests in lint/.'
  return manifests.get(stage)?.description ?? `The tests in ${stage}/.`
}
