import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, existsSync, globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { freePort } from './redis-server.ts'

/** Debian keeps the server's programs off the PATH. */
const programs = [
  ...(process.env.PATH ?? '').split(delimiter),
  ...globSync('/usr/lib/postgresql/*/bin'),
].find((folder) => existsSync(join(folder, 'initdb')) && existsSync(join(folder, 'postgres')))

export const postgresFound = programs !== undefined

/** Added to the name of tests that need the server. */
export const unlessPostgres = postgresFound ? '' : ' (needs PostgreSQL)'

const nobody = 65_534

export interface PostgresServer {
  /** The environment variables with which a client finds it. */
  readonly environment: NodeJS.ProcessEnv
  stop(): Promise<void>
}

/** Starts a real PostgreSQL on a free local port, with an empty database in a temporary folder. */
export async function startPostgres(): Promise<PostgresServer> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-postgres-'))
  // PostgreSQL refuses to run as root.
  const isRoot = process.getuid?.() === 0
  if (isRoot) chownSync(folder, nobody, nobody)
  const options = {
    cwd: folder,
    env: { LC_ALL: 'C' },
    ...(isRoot ? { uid: nobody, gid: nobody } : {}),
  }
  execFileSync(
    join(programs ?? '', 'initdb'),
    ['-D', folder, '-U', 'postgres', '-A', 'trust', '--no-sync'],
    options,
  )
  const port = String(await freePort())
  const server = spawn(
    join(programs ?? '', 'postgres'),
    [
      '-D',
      folder,
      '-h',
      '127.0.0.1',
      '-p',
      port,
      '-k',
      '',
      '-c',
      'fsync=off',
      '-c',
      'log_min_messages=log',
    ],
    { ...options, stdio: ['ignore', 'ignore', 'pipe'] },
  )
  const closed = once(server, 'close').finally(() =>
    rmSync(folder, { recursive: true, force: true }),
  )
  const log: string[] = []
  await new Promise<void>((resolve, reject) => {
    createInterface(server.stderr)
      .on('line', (line) =>
        line.includes('ready to accept connections') ? resolve() : log.push(line),
      )
      .on('close', () => reject(new Error(`PostgreSQL did not start: ${log.join('\n')}`)))
  })
  return {
    environment: { PGHOST: '127.0.0.1', PGPORT: port, PGUSER: 'postgres' },
    async stop() {
      server.kill('SIGINT')
      await closed
    },
  }
}
