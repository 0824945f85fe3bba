import { render } from 'preact'
import { RunViews } from '../page/run-views.tsx'
import type { SavedRun } from '../page/share/run-file.ts'
import { Run } from '../state/run.ts'
import { hasMoment } from '../ui/recording-at.ts'
import { type CompressedWindow, decompress } from '../worker/compressed-window.ts'
import '../page/styles/lab.css'

/** The page inside the HTML file that Share saves. It has the lab's views, but no simulator. */
const saved: SavedRun = JSON.parse(document.getElementById('run')?.textContent ?? '')
const { title, atMicros, event, outcome, explanation, outline } = saved
const windows = saved.windows.map((window) => ({
  ...window,
  bytes: Uint8Array.from(atob(window.bytes), (letter) => letter.charCodeAt(0)).buffer,
}))
const first = windows.find((window) => hasMoment(window, atMicros)) as CompressedWindow

const run = new Run()
const { player } = run
run.recordedWindows = windows
run.outcome.value = outcome
run.explained.value = explanation && { explanation }
player.whole.value = outcome
player.recordedPart.value = { outline, toMicros: windows.at(-1)?.toMicros ?? 0 }
run.show(await decompress(first), atMicros)
player.goTo(atMicros, event)

document.title = `${title} · Quorate`
render(
  <>
    <header class="top embedded">
      <h1>Quorate</h1>
      <p class="subject">
        A saved run{title && ' of '}
        <b>{title}</b>
      </p>
    </header>
    <RunViews run={run} />
  </>,
  document.body,
)
