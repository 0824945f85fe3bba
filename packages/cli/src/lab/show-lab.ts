import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { untilInterrupted } from '../process/terminal-job.ts'
import { appFiles } from './app-files.ts'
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
  await untilInterrupted(async ({ signal }) => {
    flags.output.write(`${url}\n`)
    process.stderr.write('The lab is open at this address. Press Ctrl-C to stop.\n')
    if (flags.open) openInBrowser(url)
    await once(signal, 'abort')
  })
  await server.close()
}

/** Opens a URL in the user's browser. Does nothing on a machine without a display. */
function openInBrowser(url: string): void {
  const [program, ...words] = opener()
  if (program === undefined) return
  const child = spawn(program, [...words, url], { stdio: 'ignore', detached: true })
  // The URL is printed anyway.
  child.on('error', () => {})
  child.unref()
}

function opener(): string[] {
  const { platform, env } = process
  if (platform === 'darwin') return ['open']
  // Unlike `start`, this accepts a URL that contains &.
  if (platform === 'win32') return ['rundll32', 'url.dll,FileProtocolHandler']
  return env.DISPLAY || env.WAYLAND_DISPLAY ? ['xdg-open'] : []
}
