import { fileURLToPath } from 'node:url'
import { build, defaultClientConditions, type Plugin, type Rolldown } from 'vite'
import type { Viewer } from './src/page/share/run-file.ts'

/** A saved run has all its windows and cannot be changed, so the viewer never starts the simulator's worker. */
const withoutWorker: Plugin = {
  name: 'without-worker',
  enforce: 'pre',
  transform: (code, id) =>
    id.endsWith('/state/workers.ts') ? code.replace(/new URL\(.*?\)/, "''") : undefined,
}

/** Bundles `src/viewer` into one script and one style sheet, which Share puts into an HTML file. */
export async function bundleViewer(): Promise<Viewer> {
  const { output } = (await build({
    configFile: false,
    root: fileURLToPath(new URL('.', import.meta.url)),
    logLevel: 'error',
    plugins: [withoutWorker],
    resolve: { conditions: ['quorate-lab', ...defaultClientConditions] },
    build: {
      write: false,
      cssCodeSplit: false,
      modulePreload: false,
      target: ['chrome123', 'firefox120', 'safari17.5'],
      rolldownOptions: {
        input: fileURLToPath(new URL('src/viewer/main.tsx', import.meta.url)),
        output: { codeSplitting: false },
      },
    },
  })) as Rolldown.RolldownOutput
  const [script, ...assets] = output
  const sheets = assets.flatMap((file) => (file.type === 'asset' ? [file.source] : []))
  return { script: script.code, style: sheets.join('') }
}
