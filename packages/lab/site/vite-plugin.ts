import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import type { Plugin, Rolldown } from 'vite'
import { bundleIntroduction } from './bundle-introduction.ts'
import type { Entry } from './page-shell.ts'
import { siteFiles } from './site-files.ts'

/** Adds the site's pages to a build that has the entry points `site` and `book`. `root` is the repository. */
export function sitePages(root: string): Plugin {
  return {
    name: 'site-pages',
    // The names of the style sheets are final only after Vite's own plugins have run.
    enforce: 'post',
    async generateBundle(_, bundle) {
      const chunks = Object.values(bundle).filter((file) => file.type === 'chunk')
      const scripts = {
        site: entryOf('site', chunks),
        book: entryOf('book', chunks),
        introduction: await bundleIntroduction(this.environment.getTopLevelConfig()),
      }
      const contents = { root, apiPages: apiPagesOf(root) }
      for (const [fileName, source] of siteFiles(contents, scripts))
        this.emitFile({ type: 'asset', fileName, source })
    },
  }
}

/** TypeDoc needs its own version of TypeScript, so it has its own workspace, and runs in its own process. */
function apiPagesOf(root: string): Record<string, string> {
  const script = join(root, 'scripts/reference/print-api-pages.ts')
  return JSON.parse(execFileSync(process.execPath, [script], { encoding: 'utf8', maxBuffer: 1e8 }))
}

function entryOf(name: string, chunks: readonly Rolldown.OutputChunk[]): Entry {
  const entry = chunks.find((chunk) => chunk.isEntry && chunk.name === name)
  if (!entry) throw new Error(`the build has no entry point '${name}'`)
  const needed = new Set([entry])
  for (const { imports } of needed)
    for (const chunk of chunks) if (imports.includes(chunk.fileName)) needed.add(chunk)
  return {
    script: entry.fileName,
    imports: [...needed].slice(1).map(({ fileName }) => fileName),
    styleSheets: [...needed]
      .reverse()
      .flatMap((chunk) => [...(chunk.viteMetadata?.importedCss ?? [])]),
  }
}
