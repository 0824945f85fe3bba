import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { defaultClientConditions, defineConfig, type Plugin } from 'vite'

/** Packages import each other's TypeScript sources; see CONTRIBUTING.md, "No build step". */
const sources = 'quorate-source'

const beside = (path: string) => fileURLToPath(new URL(path, import.meta.url))

/** Adds the files that page-data.ts prints. */
const pageData: Plugin = {
  name: 'page-data',
  generateBundle() {
    const words = [`--conditions=${sources}`, beside('page-data.ts')]
    const printed = execFileSync(process.execPath, words, { encoding: 'utf8', maxBuffer: 1e8 })
    for (const [fileName, data] of Object.entries(JSON.parse(printed)))
      this.emitFile({ type: 'asset', fileName, source: JSON.stringify(data) })
  },
}

/** Small modules that most protocols import. */
const shared =
  /core.src.*[\\/](holders|leader-in-time|deferred-checker|machine|collections|shared|command-cell|session|succession|inline-snapshots)\.ts$/

/** Everything that is needed at startup goes into one file, which compresses better than many. */
const rolldownOptions = {
  checks: { ineffectiveDynamicImport: false },
  output: {
    codeSplitting: {
      groups: [
        { name: 'start', tags: ['$initial' as const], priority: 1 },
        { name: 'shared', test: shared },
      ],
    },
  },
}

export default defineConfig({
  root: beside('.'),
  plugins: [pageData],
  // Paths relative to the page, so that it can be served from any folder.
  base: './',
  // `quorate-lab` selects the browser's variants of some modules: see `imports` in the core's package.json.
  resolve: { conditions: ['quorate-lab', sources, ...defaultClientConditions] },
  worker: { format: 'es', rolldownOptions },
  build: {
    reportCompressedSize: false,
    outDir: 'dist/app',
    emptyOutDir: true,
    // The oldest supported browsers: the first versions that have light-dark().
    target: ['chrome123', 'firefox120', 'safari17.5'],
    rolldownOptions,
    modulePreload: { polyfill: false },
  },
})
