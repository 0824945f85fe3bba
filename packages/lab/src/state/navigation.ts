import { signal } from '@preact/signals'
import type { Recording } from '@quorate/lab-recorder'
import { errorText } from '../error-text.ts'
import { localFileSetting, recordingSetting } from '../served-files.ts'
import { textOf } from '../setting-texts.ts'
import { notice, showError } from '../ui/notice.ts'
import { type PageAddress, readAddress, writeAddress } from './page-address.ts'
import { doTask } from './workers.ts'

/** The page's content: an address, or the recording of an opened file. */
export const visit = signal<
  PageAddress | { readonly name: string; readonly recording: Recording } | undefined
>(undefined)

const maxFileBytes = 100_000_000

let opening = new AbortController()

/** Shows the screen that the browser's URL selects. */
export async function followAddress(): Promise<void> {
  opening.abort()
  notice.value = undefined
  const address = readAddress(location.hash)
  const localFile = textOf(address.settings, localFileSetting)
  if (localFile !== undefined) {
    visit.value = undefined
    return showError(`This page showed ${localFile}, but does not keep a file: open it again.`)
  }
  const file = textOf(address.settings, 'file')
  const path = file ?? textOf(address.settings, recordingSetting)
  if (path === undefined) {
    visit.value = address
    return
  }
  const { servedFile } = await import('./served-file.ts')
  const served = await servedFile(path)
  if (file === undefined)
    visit.value = { name: served.name, recording: JSON.parse(await served.text()) }
  else await openFile(served, 'replaceState')
}

/** Opens a trace, a scenario, a counterexample or a history. On failure, the current screen stays. */
export async function openFile(
  file: File,
  entry: 'pushState' | 'replaceState' = 'pushState',
): Promise<void> {
  const { name, size } = file
  if (size > maxFileBytes)
    return showError(
      `${name} has ${Math.round(size / 1e6)} MB: at most ${maxFileBytes / 1e6} MB are opened here`,
    )
  opening.abort()
  opening = new AbortController()
  notice.value = { text: `Opening ${name}…`, isError: false }
  try {
    const opened = await doTask('open', file, opening.signal)
    notice.value = undefined
    if ('settings' in opened) history[entry](null, '', writeAddress(opened))
    // Otherwise a reload would show the earlier run in place of the file. A served file has its address already.
    else if (entry === 'pushState')
      history.pushState(null, '', writeAddress({ settings: [[localFileSetting, name]] }))
    visit.value = 'recording' in opened ? { name, ...opened } : opened
  } catch (error) {
    showError(`${name}: ${errorText(error)}`)
  }
}
