/** Chooses the stages that a change can affect, by the folders of the stages and by the layers of the packages. */
import { spawnSync } from 'node:child_process'
import { layersOf } from '../../lint/layers.ts'
import { allCode, manualStage, stageNames, stageOf, stages } from './stages.ts'
import { gitPaths, isTestFile } from './test-files.ts'

/** The stages that the changes since a commit can affect, each with a reason. Undefined if there is no such commit. */
export function stagesSince(commit: string): Map<string, string> | undefined {
  const words = ['rev-parse', '--quiet', '--verify', '--end-of-options', `${commit}^{commit}`]
  const { status, stdout } = spawnSync('git', words, { encoding: 'utf8' })
  if (status !== 0) return undefined
  // A moved file counts under both of its names.
  const diff = (...flags: string[]) =>
    gitPaths('diff', '--name-only', '--no-renames', ...flags, stdout.trim(), '--')
  const untracked = gitPaths('ls-files', '--others', '--exclude-standard')
  const reasons = stagesAffectedBy([...diff(), ...untracked])
  const [deleted] = diff('--diff-filter=D')
  if (deleted !== undefined && !reasons.has(manualStage)) {
    reasons.set(manualStage, `a page may link to ${deleted}, which is gone`)
  }
  return reasons
}

/** The stages that a change of these files can affect, each with a reason that names the first such file. */
export function stagesAffectedBy(paths: readonly string[]): Map<string, string> {
  const reasons = new Map<string, string>()
  for (const path of paths) {
    const users = stagesThatUse(path)
    const reason = users.length > 0 ? `${path} has changed` : `no stage lists ${path}`
    for (const name of users.length > 0 ? users : stageNames) {
      if (!reasons.has(name)) reasons.set(name, reason)
    }
  }
  return reasons
}

/** Such a README is a page of the site. In `cli`, a README can be a template of `quorate new`. */
const readmeBesideCode = /^(packages\/(?!cli\/)|scripts\/|deploy\/).*README\.md$/

function stagesThatUse(path: string): string[] {
  if (readmeBesideCode.test(path)) return [manualStage]
  const owner = stageOf(path)
  if (isTestFile(path) && owner !== undefined) return [owner]
  return Object.entries(stages)
    .filter(
      ([name, { owns, uses, usesAllCode }]) =>
        name === owner ||
        (usesAllCode && allCode.some((listed) => path.startsWith(listed))) ||
        uses.some((listed) => includes(listed, path)) ||
        (isShared(path) && [...owns, ...uses].some((listed) => mayImport(listed, path))),
    )
    .map(([name]) => name)
}

/** A listed folder does not include a subfolder that has another owner, or what only a job's own tests need. */
function includes(listed: string, file: string): boolean {
  if (!file.startsWith(listed)) return false
  const owner = stageOf(listed)
  if (owner === undefined) return true
  const isForTests = /(^|\/)testing\//.test(file.slice(listed.length))
  return owner === stageOf(file) && (isShared(file) || !isForTests)
}

/** Shared code belongs to the stage that owns the rest of its package, and not to a job. */
function isShared(file: string): boolean {
  return stageOf(file) === stageOf(file.replace(/(?<=\/src\/).*/, ''))
}

/** Whether the layers let a listed folder import a file of another folder. */
function mayImport(listed: string, file: string): boolean {
  const [, root, entry = ''] = /^(packages\/[^/]+)\/src\/([^/]+)/.exec(file) ?? []
  if (root === undefined || !listed.startsWith(`${root}/src/`)) return false
  const layers = layersOf(root).src ?? []
  const layer = layers.findIndex((names) => names.includes(entry))
  // Entry points and `testing` are in no layer, and anything may use them.
  if (layer < 0) return true
  const higher = layers.slice(layer + 1).flat()
  return higher.some((name) => listed === `${root}/src/${name}/`)
}
