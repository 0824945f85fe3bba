import { once } from 'node:events'
import { chownSync, closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { UsageError } from '@quorate/primitives/usage-error'
import { removal } from '../../job/node-directory.ts'
import { ProcessGroups } from '../../job/process-groups.ts'
import type { NativeCommand } from '../launch/launch.ts'
import { withoutUserVariables } from '../native/installed-program.ts'
import { DataDirectory } from './data-directory.ts'
import type { InstalledPostgres } from './installed-server.ts'

/** PostgreSQL refuses to run as root. */
const nobody = 65_534
const initdbArguments = [
  '--username=postgres',
  '--auth=trust',
  '--encoding=UTF8',
  '--locale=C.UTF-8',
  '--no-sync',
  // Each run copies at least one segment of the WAL.
  '--wal-segsize=1',
]
/** A library is passed as this open descriptor, because `nobody` may not enter the folder in which root has cached it. */
const libraryDescriptor = 4

/** The temporary directory in which the servers of one thread have their data directories and their sockets. */
export class ServerDirectory {
  readonly path = mkdtempSync(resolve(tmpdir(), 'quorate-postgres-'))
  readonly groups = new ProcessGroups(this.path)
  readonly descriptor = openSync(this.path, 'r')
  readonly hbaFile = join(this.path, 'pg_hba.conf')
  readonly #user = process.getuid?.() === 0 ? { uid: nobody, gid: nobody } : undefined
  readonly #libraries = new Map<string, number>()
  #isClosed = false

  constructor() {
    writeFileSync(this.hbaFile, 'host all all all trust\n')
    if (this.#user) for (const path of [this.hbaFile, this.path]) chownSync(path, nobody, nobody)
  }

  /** The path of a socket has at most 107 bytes, and `TMPDIR` may be longer than that. */
  socketPath(name: string): string {
    return `/proc/self/fd/${this.descriptor}/${name}`
  }

  /** How one of PostgreSQL's programs runs with this library preloaded. */
  commandOf(executable: string, args: readonly string[], library: string): NativeCommand {
    const descriptor = this.#libraries.get(library) ?? openSync(library, 'r')
    this.#libraries.set(library, descriptor)
    const env = {
      ...withoutUserVariables(),
      LD_PRELOAD: `/proc/self/fd/${libraryDescriptor}`,
      TZ: 'UTC',
    }
    return { executable, args, env, user: this.#user, inheritedDescriptor: descriptor }
  }

  /** @throws UsageError if `initdb` fails */
  async initialize(name: string, { folder }: InstalledPostgres, library: string): Promise<void> {
    const command = this.commandOf(join(folder, 'initdb'), [...initdbArguments, name], library)
    const child = this.groups.spawn(command.executable, command.args, this.path, {
      ...command.user,
      env: { ...process.env, ...command.env },
      stdio: ['ignore', 'ignore', 'pipe', 'ignore', command.inheritedDescriptor],
    })
    const problem = await Promise.all([once(child, 'close'), text(child.stderr!)]).then(
      ([[code], stderr]) => (code === 0 ? undefined : (/error: (.*)/.exec(stderr)?.[1] ?? stderr)),
      (error: Error) => error.message,
    )
    this.groups.kill(child)
    if (problem === undefined) return
    const advice = this.#user
      ? `. As root, the test runs PostgreSQL as nobody, who must be able to read ${folder} and ${tmpdir()}`
      : ''
    throw new UsageError(`PostgreSQL's initdb failed: ${problem.trim().split('\n')[0]}${advice}`)
  }

  dataDirectory(name: string): DataDirectory {
    return new DataDirectory(join(this.path, name), this.#user)
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.groups.close()
    rmSync(this.path, removal)
    for (const descriptor of [this.descriptor, ...this.#libraries.values()]) closeSync(descriptor)
  }
}
