import { globSync } from 'node:fs'
import { join } from 'node:path'
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import type { ProjectConfig } from 'vitest/node'
import { hasTaggedTests, longTag } from './scripts/ci/long-tag.ts'
import { LongRunningFirst } from './tests/setup/sequencer.ts'
import portable from './tsconfig.portable.json' with { type: 'json' }

// Tests start hundreds of processes. With this, Node.js compiles each module only once.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, 'node_modules/.cache/node')

const minuteMs = 60_000
const folders = '{packages/*/{src,bin},bench,scripts,lint,tests}'
/** Their tests import the book's figures, whose JSX and style sheets only Vite can load. */
const bookFolders = 'packages/lab/src/book/{chapters,landing}'
/** Their tests only compute, so they leave no sockets or timers behind. */
const computingFolders = `packages/{${[
  ...portable.include.map((folder) => folder.slice('packages/'.length)),
  'protocol-checker/src',
  'incentives/src',
].join()}}`

/**
 * Many slow tests wait for timeouts and other processes, so it takes four workers to keep two cores busy.
 * Vitest needs a separate group for another number of workers.
 */
const slowOptions: ProjectConfig = {
  maxWorkers: 4,
  sequence: { groupOrder: 1 },
  // A search that takes 90 s alone may get only a quarter of the machine here.
  testTimeout: 15 * minuteMs,
  hookTimeout: 15 * minuteMs,
  tags: [{ name: longTag, description: 'The test runs in the long tier, and not in CI.' }],
}

/** A project can filter by tags, although the type lists this option only for the command line. */
const filterBy = (expression: string) => ({ tagsFilter: [expression] }) as ProjectConfig

const defaults: ProjectConfig = {
  setupFiles: ['tests/setup/each-file.ts'],
  // A guard against what never ends; a busy machine may take ten times as long as a quiet one.
  testTimeout: 3 * minuteMs,
  hookTimeout: 3 * minuteMs,
  // CI's summary has only the first line of a failed assertion, whose values would be cut after 40 characters.
  chaiConfig: { truncateThreshold: 600 },
  pool: 'forks',
  maxWorkers: 2,
}

/** A project whose tests Node.js loads itself, as it does for users. */
function nodeProject(
  name: string,
  files: string,
  options: ProjectConfig,
): TestProjectInlineConfiguration {
  return {
    extends: false,
    test: {
      ...defaults,
      include: [`${folders}/**/${files}`],
      ...options,
      name,
      exclude: ['**/node_modules/**', `${bookFolders}/**`, ...(options.exclude ?? [])],
      experimental: { viteModuleRunner: false, nodeLoader: false },
    },
  }
}

/** A project for the tests of the book. */
function bookProject(
  name: string,
  files: string,
  options: ProjectConfig,
): TestProjectInlineConfiguration {
  return {
    extends: false,
    test: {
      ...defaults,
      ...options,
      name,
      include: [`${bookFolders}/**/${files}`],
      exclude: ['**/node_modules/**', ...(options.exclude ?? [])],
      server: { deps: { external: [/packages.(?!lab)[\w-]+.src/] } },
    },
  }
}

function tier(name: string, files: string, options: ProjectConfig) {
  return [nodeProject(name, files, options), bookProject(`${name}-book`, files, options)]
}

const untagged = { ...slowOptions, ...filterBy(`!${longTag}`) }
const tagged = {
  ...slowOptions,
  ...filterBy(longTag),
  exclude: globSync(`${folders}/**/*.slow.test.ts`, { cwd: import.meta.dirname }).filter(
    (file) => !hasTaggedTests(join(import.meta.dirname, file)),
  ),
}

/** A file's name and a test's tag say which tier it is in: see "Tests" in CONTRIBUTING.md. */
export default defineConfig({
  test: {
    globalSetup: ['tests/setup/bundle.ts', 'tests/setup/run-folder.ts'],
    sequence: { sequencer: LongRunningFirst },
    projects: [
      // These files share their processes, since loading the sources takes longer than most of them.
      ...tier('quick', '*.test.ts', { exclude: ['**/*.{slow,long}.test.ts'], isolate: false }),
      ...tier('slow', '*.slow.test.ts', { ...untagged, exclude: [`${computingFolders}/**`] }),
      // Files that share a process load and optimise the code only once, which saves seconds per file.
      nodeProject('slow-shared', '*.slow.test.ts', {
        ...untagged,
        include: [`${computingFolders}/**/*.slow.test.ts`],
        isolate: false,
      }),
      ...tier('long-tagged', '*.slow.test.ts', tagged),
      ...tier('long', '*.long.test.ts', {
        testTimeout: 20 * minuteMs,
        hookTimeout: 20 * minuteMs,
        sequence: { groupOrder: 2 },
      }),
    ],
  },
})
