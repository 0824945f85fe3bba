import { once } from 'node:events'
import { newPageToken, withToken } from '@quorate/operating-system/page-token'
import { untilInterrupted } from '../process/terminal-job.ts'
import { appFiles } from './app-files.ts'
import { type ServedFiles, serveLab } from './lab-server.ts'
import { openInBrowser } from './open-browser.ts'

export interface ShowFlags {
  /** Default: any free port. */
  readonly port?: number
  readonly open?: boolean
  /** The destination for printing the address. */
  readonly output: NodeJS.WriteStream
}

/**
 * Serves the lab until Ctrl-C, and opens it in a browser.
 * @param userFiles the files that only the printed link opens
 * @param address the URL to show, relative to the lab
 */
export async function showLab(
  userFiles: ServedFiles,
  address: string,
  flags: ShowFlags,
): Promise<void> {
  const token = userFiles.size > 0 ? newPageToken() : undefined
  const server = await serveLab({ siteFiles: appFiles(), userFiles, token }, flags.port ?? 0)
  const url = withToken(server.url, token) + address
  await untilInterrupted(async ({ signal }) => {
    flags.output.write(`${url}\n`)
    process.stderr.write('The lab is open at this address. Press Ctrl-C to stop.\n')
    if (flags.open) openInBrowser(url, token !== undefined)
    await once(signal, 'abort')
  })
  await server.close()
}
