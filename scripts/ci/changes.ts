/** Chooses the stages that a change can affect, from the manifests of the packages and the text of their tests. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { manifests, stageNames, stageOf } from './stages.ts'
import { gitPaths, isTestFile, repositoryFiles } from './test-files.ts'

/** The tests of this stage build the site from all pages, and follow their links. */
const siteStage = 'lab'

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
  if (deleted !== undefined && !reasons.has(siteStage)) {
    reasons.set(siteStage, `a page may link to ${deleted}, which is gone`)
  }
  return reasons
}

/** The stages that a change of these files can affect, each with a reason that names the first such file. */
export function stagesAffectedBy(paths: readonly string[]): Map<string, string> {
  const testCode = Map.groupBy(repositoryFiles().filter(isTestCode), stageOf)
  const uses = stageNames.map((name) => ({ name, ...usesOf(name, testCode.get(name) ?? []) }))
  const reasons = new Map<string, string>()
  for (const path of paths) {
    const owner = stageOf(path)
    const isAffected = ({ name, packages, readsPages }: (typeof uses)[number]) => {
      if (isTestFile(path) && stageNames.includes(owner)) return name === owner
      if (isPage(path)) return name === owner || readsPages
      // Any test may depend on a file outside the packages, such as an example or the script that makes the bundle.
      return !path.startsWith('packages/') || !manifests.has(owner) || packages.has(owner)
    }
    for (const { name } of uses.filter(isAffected))
      if (!reasons.has(name)) reasons.set(name, `${path} has changed`)
  }
  return reasons
}

const isTestCode = (path: string) => isTestFile(path) || /\/testing\/.*\.tsx?$/.test(path)

/** Markdown in a `src` folder can be a template of `quorate new`, so it counts as code. */
const isPage = (path: string) =>
  path.startsWith('docs/') || (path.endsWith('.md') && !path.includes('/src/'))

/** What the tests of a stage run or read. No manifest lists what they use without an import, so this searches their text. */
function usesOf(stage: string, testCode: readonly string[]) {
  const text = testCode.map((file) => readFileSync(file, 'utf8')).join('\n')
  // The stages outside `packages` test the whole product.
  const packages = new Set(manifests.has(stage) ? [stage] : manifests.keys())
  if (/cli\/(bin|bundle)/.test(text)) packages.add('cli')
  // The examples, and the users' files that tests write, import the library.
  if (/\bexamples\/|['"]quorate['"/]/.test(text)) packages.add('public-api')
  // The loop also visits the packages that it adds.
  for (const name of packages) for (const imported of importsOf(name)) packages.add(imported)
  return { packages, readsPages: /(\.\.\/|['"`])docs['/]|\.md'/.test(text) }
}

/** This includes `devDependencies`, because tests import the `testing` code of other packages, which may need them. */
function importsOf(stage: string): string[] {
  const { dependencies, devDependencies } = manifests.get(stage) ?? {}
  const imported = { ...dependencies, ...devDependencies }
  return [...manifests].filter(([, { name }]) => name in imported).map(([folder]) => folder)
}
