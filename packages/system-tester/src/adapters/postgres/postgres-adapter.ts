import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { addAll } from '@quorate/primitives/long-lists'
import { UsageError } from '@quorate/primitives/usage-error'
import type { CoverageFact } from '../../function-coverage/coverage-facts.ts'
import type { LockstepProgram } from '../../index.ts'
import type { PostgresHost } from '../../system-files/postgres-hosts.ts'
import type { LoadedSystem } from '../../system-files/system-file.ts'
import { javaScriptAdapter } from '../javascript/javascript-adapter.ts'
import type { Adapter, AdapterSettings, Unsupported } from '../lockstep/adapter.ts'
import { LinkedProcess } from '../lockstep/linked-process.ts'
import { remoteProgram } from '../lockstep/remote-node.ts'
import { ignoredLibrary, serverNote } from '../native/installed-program.ts'
import { preloadLibrary } from '../native/preload-library.ts'
import type { DataDirectory } from './data-directory.ts'
import { type InstalledPostgres, installedPostgres } from './installed-server.ts'
import { PostgresLink } from './postgres-link.ts'
import { runSchemaFunction, setUpSchema } from './schema.ts'
import { SchemaNetwork } from './schema-network.ts'
import { runScript, scriptsOf } from './schema-scripts.ts'
import { argumentsOf, configProblem } from './server-config.ts'
import { ServerDirectory } from './server-directory.ts'

/** What all servers of one thread share. */
interface Site {
  readonly system: LoadedSystem
  readonly server: InstalledPostgres
  /** The path of the library that the server preloads. */
  readonly library: string
  readonly directory: ServerDirectory
}

/** A schema is the same for every seed. */
const schemaSeed = 1

/**
 * Runs the installed PostgreSQL for each host of the service `postgres`. Each run starts from a copy of its role's
 * template, which is a data directory with the schema.
 * @param templates the directory in which another thread has made the templates
 * @throws UsageError if the server is missing, or a role's config or schema is wrong
 */
export async function postgresAdapter(
  system: LoadedSystem,
  settings: AdapterSettings,
  templates: string | undefined,
): Promise<Adapter> {
  for (const host of system.postgresHosts.values()) {
    const problem = configProblem(host)
    if (problem !== undefined) throw new UsageError(`The config of ${host.role} ${problem}.`)
  }
  const server = supported(await installedPostgres(settings.signal))
  const library = supported(await preloadLibrary('PostgreSQL', settings.signal))
  const initdbLibrary = supported(await preloadLibrary('initdb', settings.signal))
  const directory = new ServerDirectory()
  const site = { system, server, library, directory }
  const setUpCoverage: CoverageFact[] = []
  try {
    for (const [name, host] of templates === undefined ? system.postgresHosts : []) {
      if (existsSync(join(directory.path, host.template))) continue
      await directory.initialize(host.template, server, initdbLibrary)
      addAll(setUpCoverage, await makeTemplate(site, name, host, settings))
    }
  } catch (error) {
    directory.close()
    throw error
  }
  return {
    program: programOfRuns(site, templates ?? directory.path, settings),
    notes: [serverNote('postgres', server)],
    templates: directory.path,
    setUpCoverage,
    close: () => directory.close(),
  }
}

function supported<Value>(value: Value | Unsupported): Value {
  const { unsupported } = Object(value) as Partial<Unsupported>
  if (unsupported !== undefined) throw new UsageError(unsupported)
  return value as Value
}

function programOfRuns(site: Site, templates: string, settings: AdapterSettings): LockstepProgram {
  const directories = new Map<string, DataDirectory>()
  const program = programOf(site, settings, (name, host, workingDirectory) => {
    const data = directories.get(name) ?? site.directory.dataDirectory(name)
    directories.set(name, data)
    // The harness empties a host's working directory before each run, and when the host loses its disk.
    const marker = join(workingDirectory, 'has-started')
    if (!existsSync(marker)) data.reset(join(templates, host.template))
    writeFileSync(marker, '')
    return data
  })
  // The server syncs each commit before it replies, and recovers all else from the WAL, as it does after a kill.
  return { ...program, ownDiskOf: () => ({ losePower: () => [] }) }
}

type DataOf = (name: string, host: PostgresHost, workingDirectory: string) => DataDirectory

let starts = 0

function programOf(site: Site, settings: AdapterSettings, dataOf: DataOf): LockstepProgram {
  const { system, server, library, directory } = site
  return remoteProgram(({ seed, directory: workingDirectory }, receive, name) => {
    const host = system.postgresHosts.get(name) as PostgresHost
    const { path: data, admitted } = dataOf(name, host, workingDirectory)
    // The ids in the lock file of a killed server are virtual, and may be those of the new one.
    rmSync(join(data, 'postmaster.pid'), { force: true })
    const socketPath = directory.socketPath(`links-${++starts}`)
    const args = argumentsOf(host, server.majorVersion, directory.hbaFile)
    const command = directory.commandOf(server.path, args, library)
    const env = { ...command.env, QUORATE_LINKS: `../${basename(socketPath)}` }
    const node = { seed, directory: '.', reportsFiles: false }
    return new PostgresLink({
      name,
      hosts: system.hostNames,
      port: host.port,
      seed,
      socketPath,
      admitted,
      receive,
      startPostmaster: (fromPostmaster) =>
        new LinkedProcess(directory.groups, { ...command, env }, data).start(
          node,
          fromPostmaster,
          ignoredLibrary,
        ),
    })
  }, settings)
}

/** @returns which of the user's functions have run */
async function makeTemplate(
  site: Site,
  name: string,
  host: PostgresHost,
  settings: AdapterSettings,
): Promise<CoverageFact[]> {
  const { role, port, template, schemaFiles, schemaHost } = host
  const files = scriptsOf(schemaFiles)
  const start = { name, reportsFiles: false }
  // A large schema may take long to load.
  const patient = { ...settings, stepTimeoutMs: Infinity }
  const linksOf = () => new Map(Object.entries(schemaHost?.settings.links ?? {}))
  const scripts =
    schemaHost &&
    supported(javaScriptAdapter(new Map([[name, schemaHost]]), { ...settings, linksOf }))
  const endCoverage = scripts?.beginCoverage?.(schemaSeed)
  const data = site.directory.dataDirectory(template)
  const server = programOf(site, patient, () => data).start(schemaSeed, start)
  const client = scripts?.program.start(schemaSeed, start)
  const network = new SchemaNetwork(server, port, settings.signal)
  try {
    await setUpSchema(role, network, [
      ...files.map((script) => () => runScript(network, script, { ...site, port })),
      ...(client ? [() => runSchemaFunction(network, client)] : []),
    ])
    client?.kill()
    return (await endCoverage?.()) ?? []
  } finally {
    server.kill()
    client?.kill()
    scripts?.close()
  }
}
