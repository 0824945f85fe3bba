import { join } from 'node:path'
import { defineConfig, type TestProjectConfiguration } from 'vitest/config'
import type { ProjectConfig } from 'vitest/node'

/** Packages import each other's TypeScript sources; see CONTRIBUTING.md, "No build step". */
const conditions = ['quorate-source']

// Tests start hundreds of processes. With this, Node.js compiles each module only once.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, 'node_modules/.cache/node')

const minuteMs = 60_000
const folders = '{packages/*/{src,bin},bench,scripts,lint}'
/** Their tests import the book's figures, whose JSX and style sheets only Vite can load. */
const bookFolders = 'packages/lab/src/book/{chapters,landing}'

/** The projects of a tier: one for the tests that Node.js loads itself, as it does for users, and one for the book. */
function tier(name: string, files: string, options: ProjectConfig): TestProjectConfiguration[] {
  const exclude = ['**/node_modules/**', ...(options.exclude ?? [])]
  const test: ProjectConfig = {
    setupFiles: ['vitest.setup.ts'],
    // A guard against what never ends; a busy machine may take ten times as long as a quiet one.
    testTimeout: 3 * minuteMs,
    hookTimeout: 3 * minuteMs,
    pool: 'forks',
    // Also for the threads and processes that tests start with `process.execArgv`.
    execArgv: conditions.map((condition) => `--conditions=${condition}`),
    maxWorkers: 2,
    ...options,
  }
  return [
    {
      extends: false,
      test: {
        ...test,
        name,
        include: [`${folders}/**/${files}`],
        exclude: [...exclude, `${bookFolders}/**`],
        experimental: { viteModuleRunner: false, nodeLoader: false },
      },
    },
    {
      extends: false,
      ssr: { resolve: { conditions } },
      test: {
        ...test,
        name: `${name}-book`,
        include: [`${bookFolders}/**/${files}`],
        exclude,
        server: { deps: { external: [/packages.core/] } },
      },
    },
  ]
}

/** A file's name says which tier it is in: see "Tests" in CONTRIBUTING.md. */
export default defineConfig({
  test: {
    globalSetup: ['vitest.bundle.ts'],
    projects: [
      // These files share their processes, since loading the sources takes longer than most of them.
      ...tier('quick', '*.test.ts', { exclude: ['**/*.{slow,long}.test.ts'], isolate: false }),
      // Many slow tests wait for timeouts and other processes, so it takes a third worker to keep two cores busy.
      // Vitest needs a separate group for another number of workers.
      ...tier('slow', '*.slow.test.ts', { maxWorkers: 3, sequence: { groupOrder: 1 } }),
      ...tier('long', '*.long.test.ts', {
        testTimeout: 20 * minuteMs,
        sequence: { groupOrder: 2 },
      }),
    ],
  },
})
