import { spawnSync } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { createServer, type Server } from 'node:net'

/**
 * A Unix socket in a directory that accepts connections exactly as long as its process lives. Processes in
 * other containers use it to find out whether that process runs, since they cannot see its process id.
 */
export class LivenessSocket {
  readonly #server: Server
  readonly #directory: number

  /** Undefined if the file system does not support sockets, or the system has no containers. */
  static listen(directory: string, name: string): LivenessSocket | undefined {
    if (process.platform !== 'linux') return undefined
    // A socket's path has at most 107 bytes: this one is short, however long the directory's is.
    const folder = openSync(directory, 'r')
    const server = createServer((socket) => socket.destroy())
    server.on('error', () => {})
    server.listen({ path: `/proc/self/fd/${folder}/${name}`, exclusive: true })
    server.unref()
    if (server.listening) return new LivenessSocket(server, folder)
    closeSync(folder)
    return undefined
  }

  private constructor(server: Server, directory: number) {
    this.#server = server
    this.#directory = directory
  }

  /** Stops listening, and removes the socket's file. */
  close(): void {
    this.#server.close()
    closeSync(this.#directory)
  }
}

const probeScript = `
require('node:net').connect(process.argv[1])
  .on('connect', () => process.exit(1))
  .on('error', ({ code }) => process.exit(code === 'ECONNREFUSED' || code === 'ENOENT' ? 0 : 1))`

/** Whether the process that made this socket still runs. If in doubt, it counts as running. */
export function isSocketAlive(directory: string, name: string): boolean {
  // Node.js cannot connect synchronously, but it can wait for another process that connects.
  const { status } = spawnSync(process.execPath, ['-e', probeScript, `./${name}`], {
    cwd: directory,
  })
  return status !== 0
}
