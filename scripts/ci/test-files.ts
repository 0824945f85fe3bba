/** Finds the test files in the current folder. It does not ask Vitest, so that a file which Vitest overlooks fails CI. */
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { hasTaggedTests } from './long-tag.ts'

/** The npm script that runs a tier. */
export type Tier = 'test' | 'test:slow' | 'test:long'

export const isTestFile = (path: string) => /\.test\.[cm]?[jt]sx?$/.test(path)

/** The paths that a git command prints. */
export function gitPaths(command: string, ...words: string[]): string[] {
  const options = { encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY } as const
  return execFileSync('git', [command, '-z', ...words], options)
    .split('\0')
    .filter(Boolean)
}

/** The files that git tracks or would add, without those that are deleted. */
export function repositoryFiles(): string[] {
  return gitPaths('ls-files', '--cached', '--others', '--exclude-standard').filter(existsSync)
}

export function testFiles(): string[] {
  // `job-queue.slow.test.ts` runs the tests of that example, with the runner that its users have.
  return repositoryFiles().filter(
    (path) => isTestFile(path) && !path.startsWith('examples/job-queue/'),
  )
}

/** The tier that a file's name gives to its tests. */
export function tierOf(testFile: string): Tier {
  if (testFile.includes('.slow.test.')) return 'test:slow'
  return testFile.includes('.long.test.') ? 'test:long' : 'test'
}

/** The files that have tests in a tier. A slow file can also have some in the long tier. */
export function testFilesOf(tier: Tier): string[] {
  return testFiles().filter(
    (file) =>
      tierOf(file) === tier ||
      (tier === 'test:long' && tierOf(file) === 'test:slow' && hasTaggedTests(file)),
  )
}
