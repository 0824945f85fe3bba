import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { defaultClientConditions, defineConfig, type Plugin, type Rolldown } from 'vite'
import { sourceExcerpts } from './site/source-excerpts.ts'
import { sitePages } from './site/vite-plugin.ts'

const beside = (path: string) => fileURLToPath(new URL(path, import.meta.url))

/** Adds the files that page-data.ts prints. */
const pageData: Plugin = {
  name: 'page-data',
  generateBundle() {
    const words = [beside('page-data.ts')]
    const printed = execFileSync(process.execPath, words, { encoding: 'utf8', maxBuffer: 1e8 })
    for (const [fileName, data] of Object.entries(JSON.parse(printed)))
      this.emitFile({ type: 'asset', fileName, source: JSON.stringify(data) })
  },
}

/** Small modules that most protocols import. */
const shared =
  /packages.(?!lab)[\w-]+.src\b.*[\\/](holders|complete-protocol|leader-in-time|deferred-checker|machine|collections|shared|command-cell|session|succession|inline-snapshots)\.ts$/

const checks = { ineffectiveDynamicImport: false }

/** Everything that the worker needs at startup goes into one file, which compresses better than many. */
const workerGroups: Rolldown.CodeSplittingGroup[] = [
  { name: 'start', tags: ['$initial'], priority: 1 },
  { name: 'shared', test: shared },
]

/** The lab also starts from few files. They are split only where the search or the book needs a part alone. */
const pageGroups: Rolldown.CodeSplittingGroup[] = [
  { name: 'preact', test: /node_modules.preact[\\/]|vite.preload-helper/, priority: 2 },
  {
    name: (id, graph) => (isSharedWithBook(id, graph) ? 'views' : null),
    tags: ['$initial'],
    priority: 1,
  },
  { name: 'start', test: (id) => !/lab.src.(book|site)[\\/]/.test(id), tags: ['$initial'] },
]

/** Whether a module outside the book is imported by the book, directly or not. */
function isSharedWithBook(id: string, graph: Rolldown.ChunkingContext): boolean {
  const isOfBook = (module: string) => /lab.src.book[\\/]/.test(module)
  const users = new Set([id])
  for (const user of users) {
    const { importers = [], dynamicImporters = [] } = graph.getModuleInfo(user) ?? {}
    for (const importer of [...importers, ...dynamicImporters]) users.add(importer)
  }
  return !isOfBook(id) && [...users].some(isOfBook)
}

export default defineConfig({
  root: beside('.'),
  plugins: [pageData, sourceExcerpts(beside('../..')), sitePages(beside('../..'))],
  // Paths relative to the page, so that it can be served from any folder.
  base: './',
  // `quorate-lab` selects the browser's variants of some modules: see `imports` in the manifests of `protocol-api`,
  // `protocols` and `simulator`.
  resolve: {
    conditions: ['quorate-lab', ...defaultClientConditions],
    // The example coin imports the library as a user's file does.
    alias: [{ find: /^quorate$/, replacement: beside('../user-chains/src/define-chain.ts') }],
  },
  worker: {
    format: 'es',
    rolldownOptions: { checks, output: { codeSplitting: { groups: workerGroups } } },
  },
  build: {
    reportCompressedSize: false,
    outDir: 'dist/app',
    emptyOutDir: true,
    license: { fileName: 'licenses/scripts.txt' },
    // The oldest supported browsers: the first versions that have light-dark().
    target: ['chrome123', 'firefox120', 'safari17.5'],
    rolldownOptions: {
      checks,
      output: { codeSplitting: { groups: pageGroups } },
      input: {
        lab: beside('lab.html'),
        site: beside('src/site/main.ts'),
        book: beside('src/book/main.tsx'),
      },
    },
    modulePreload: { polyfill: false },
  },
})
