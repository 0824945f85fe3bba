import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Unsupported } from '../lockstep/adapter.ts'
import {
  findProgram,
  type InstalledServer,
  type ProgramProblem,
  versionOf,
} from '../native/installed-program.ts'

export interface InstalledPostgres extends InstalledServer {
  readonly majorVersion: number
  /** The folder of `postgres`, `initdb` and `psql`. */
  readonly folder: string
}

const installation = 'with `apt install postgresql` or `conda install -c conda-forge postgresql`'
/** Earlier versions collect their statistics over a UDP socket. */
const requirements = {
  marker: 'PostmasterMain',
  pattern: /\(PostgreSQL\) (\S+).*/,
  minVersion: '15',
}
/** Debian and Ubuntu keep the server's programs off the `PATH`, in a folder for each version. */
const debianFolder = '/usr/lib/postgresql'

/** The `postgres` on the `PATH`, or else the newest that Debian's packages have installed. */
export async function installedPostgres(
  signal: AbortSignal,
): Promise<InstalledPostgres | Unsupported> {
  if (process.platform !== 'linux')
    return {
      unsupported: 'The service postgres needs Linux: run the test in a container, or in WSL.',
    }
  const versions = existsSync(debianFolder) ? readdirSync(debianFolder) : []
  const folders = versions
    .sort((one, other) => Number(other) - Number(one))
    .map((version) => join(debianFolder, version, 'bin'))
  const path = findProgram(['postgres'], folders)
  if (path === undefined)
    return { unsupported: `The service postgres needs PostgreSQL: install it ${installation}.` }
  const server = await describe(realpathSync(path), signal)
  if (!('problem' in server)) return server
  return {
    unsupported: `${path} ${server.problem}. Install PostgreSQL ${installation}, and put its folder first on the PATH.`,
  }
}

async function describe(
  path: string,
  signal: AbortSignal,
): Promise<InstalledPostgres | ProgramProblem> {
  const version = await versionOf(path, requirements, signal)
  if ('problem' in version) return version
  if (!readFileSync(path).includes('RAND_bytes'))
    return { problem: 'was built without OpenSSL, so its random numbers cannot follow the seed' }
  const folder = dirname(path)
  const missing = ['initdb', 'psql'].find((name) => !existsSync(join(folder, name)))
  if (missing) return { problem: `has no ${missing} beside it` }
  const description = version[0].replace('(PostgreSQL)', 'PostgreSQL')
  return { path, folder, description, majorVersion: Number.parseInt(version[1] as string, 10) }
}
