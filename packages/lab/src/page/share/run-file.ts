import type { Outcome, Outline } from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import type { CompressedWindow } from '../../worker/compressed-window.ts'

/** A whole run as data. It needs no simulator, so it also works for a user's protocol or a counterexample. */
export interface SavedRun {
  readonly title: string
  readonly atMicros: Micros
  /** The number of the step that was shown. */
  readonly event: number | undefined
  readonly outcome: Outcome | undefined
  readonly explanation?: Explanation | undefined
  readonly outline: Outline
  /** Their bytes are in base 64. */
  readonly windows: readonly (Omit<CompressedWindow, 'bytes'> & { readonly bytes: string })[]
}

/** The bundle of `src/viewer`, which page-data.ts writes to `viewer.json`. */
export interface Viewer {
  readonly script: string
  readonly style: string
}

/** The file may run its own script, but cannot load or send anything. */
const policy = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'"

/** One HTML file that shows a run. Users' text appears only in the JSON, where `<` is escaped. */
export function runFile(run: SavedRun, { script, style }: Viewer): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="content-security-policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Quorate</title>
<style>${style}</style>
<body>
<noscript>This run needs JavaScript.</noscript>
<script type="application/json" id="run">${JSON.stringify(run).replaceAll('<', '\\u003c')}</script>
<script type="module">${script.replace(/<(?=\/script|!--)/gi, '\\x3c')}</script>
</body>
</html>
`
}
