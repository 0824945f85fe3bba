import type { Run } from '../../state/run.ts'
import { compress } from '../../worker/compressed-window.ts'
import { runFile, type SavedRun } from './run-file.ts'

/**
 * Downloads the run as one HTML file that opens at the cursor.
 * @throws Error if the run is too long, or the viewer cannot be downloaded
 */
export async function saveRun(run: Run): Promise<void> {
  const response = await fetch('viewer.json').catch(() => undefined)
  if (!response?.ok)
    throw new Error('The lab’s server does not answer. Start it again, and then save the file.')
  await run.explain()
  const html = runFile(await savedRun(run), await response.json())
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([html], { type: 'text/html' }))
  // A user's protocol is named by its file.
  const name = run.player.recording.peek().protocol.name.replace(/^.*\/|\.\w+$/g, '')
  link.download = `quorate-${name || 'run'}.html`
  link.click()
  // The browser reads the URL some time after the click.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000)
}

async function savedRun({ player, recordedWindows, outcome, explained }: Run): Promise<SavedRun> {
  const recording = player.recording.peek()
  const isWhole = recording.fromMicros === 0 && recording.isOver
  const windows = isWhole ? [await compress(recording)] : recordedWindows
  if (!windows.at(-1)?.isOver)
    throw new Error('This run is too long to save. Shorten it with “for” in All settings.')
  const { title, bug } = recording.protocol
  return {
    title: bug === undefined ? title : `${title} with the planted bug ${bug}`,
    atMicros: player.cursorMicros.peek(),
    event: recording.steps[player.shownStep.peek()]?.event,
    outcome: outcome.peek(),
    // A recording that has its own explanation is saved with it.
    explanation: recording.explanation ? undefined : explained.peek()?.explanation,
    outline: player.outline.peek(),
    windows: windows.map((window) => ({ ...window, bytes: base64Of(window.bytes) })),
  }
}

function base64Of(bytes: ArrayBuffer): string {
  return btoa(Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join(''))
}
