import { existsSync, readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { HostLaunch } from '../adapters/lockstep/adapter.ts'
import type { HostContext, Role } from '../system/index.ts'

export interface PostgresHost {
  readonly role: string
  readonly port: number
  readonly config: NonNullable<Role['config']>
  /** The name of the data directory from which all hosts of the role start. */
  readonly template: string
  /** Absolute paths, in the order in which the files run. */
  readonly schemaFiles: readonly string[]
  /** The process that runs the role's `schema`, if that is a function. */
  readonly schemaHost: HostLaunch | undefined
}

/** Tools for migrations keep the file that undoes a migration beside the file that applies it. */
const undoingFile = /(^|[/.])(down|undo)(\.[^/]*)?\.sql$|(^|\/)U\d[^/]*__/

/**
 * @param folder the folder of the system's file
 * @throws Error if the schema names something that is not there
 */
export function postgresHostOf(
  { config = {}, schema = [] }: Role,
  { role, port, peers, name }: HostContext,
  folder: string,
  launchOf: () => HostLaunch,
): PostgresHost {
  const isFunction = typeof schema === 'function'
  const [first] = [name, ...peers.map((peer) => peer.name)].sort()
  return {
    role,
    port,
    config,
    template: `template-${first}`,
    schemaFiles: isFunction ? [] : [schema].flat().flatMap((entry) => filesOf(entry, folder)),
    schemaHost: isFunction ? launchOf() : undefined,
  }
}

function filesOf(entry: unknown, folder: string): string[] {
  if (typeof entry !== 'string')
    throw new Error("it must be a function, or a list of SQL files such as ['./schema.sql']")
  const path = resolve(folder, entry)
  if (!existsSync(path)) throw new Error(`there is no '${entry}' in ${folder}`)
  if (!statSync(path).isDirectory()) return [path]
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.sql$/i.test(name) && !undoingFile.test(name))
    .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }))
  if (names.length === 0)
    throw new Error(
      `the folder '${entry}' has no file that ends in .sql: for migrations in JavaScript, give a function that runs them`,
    )
  return names.map((name) => join(path, name))
}
