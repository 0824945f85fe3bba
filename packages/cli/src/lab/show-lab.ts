import { appFiles } from './app-files.ts'
import { openInBrowser } from './browser.ts'
import { type ServedFiles, serveLab } from './lab-server.ts'

export interface ShowFlags {
  /** Default: any free port. */
  readonly port?: number
  readonly open?: boolean
  /** The destination for printing the address. */
  readonly output: NodeJS.WriteStream
}

/**
 * Serves the lab until Ctrl-C, and opens it in a browser.
 * @param extraFiles files to serve in addition to the lab's
 * @param address the URL to show, relative to the lab
 */
export async function showLab(
  extraFiles: ServedFiles,
  address: string,
  flags: ShowFlags,
): Promise<void> {
  for (const [path, file] of appFiles()) extraFiles.set(path, file)
  const server = await serveLab(extraFiles, flags.port ?? 0)
  const url = server.url + address
  flags.output.write(`${url}\n`)
  process.stderr.write('The lab is open at this address. Press Ctrl-C to stop.\n')
  if (flags.open) openInBrowser(url)
  await new Promise<void>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve())
  })
  await server.close()
}
