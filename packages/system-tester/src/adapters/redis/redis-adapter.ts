import { join } from 'node:path'
import { ProcessGroups } from '../../job/process-groups.ts'
import type { LoadedSystem, RedisHost } from '../../system-files/system-file.ts'
import type { NativeCommand } from '../launch/launch.ts'
import type { Adapter, AdapterSettings, Unsupported } from '../lockstep/adapter.ts'
import { LinkedProcess } from '../lockstep/linked-process.ts'
import { remoteProgram } from '../lockstep/remote-node.ts'
import {
  type InstalledServer,
  ignoredLibrary,
  serverNote,
  withoutUserVariables,
} from '../native/installed-program.ts'
import { preloadLibrary } from '../native/preload-library.ts'
import { configFileOf, configProblem } from './config-file.ts'
import { installedServer } from './installed-server.ts'
import { RedisDisk } from './redis-disk.ts'
import { RedisLink } from './redis-link.ts'

interface PreparedServer extends InstalledServer {
  /** The path of the library that the server preloads. */
  readonly library: string
}

/**
 * This file cannot exist, and only the preloaded library can open it. So a server that has ignored the library exits
 * before it opens a port.
 */
const configPath = '/proc/quorate/redis.conf'

/** jemalloc would otherwise return memory at moments that depend on the addresses of the server's threads. */
const allocatorOptions = 'dirty_decay_ms:-1,muzzy_decay_ms:-1'

/** Checks the hosts' `config`, finds the installed server, and compiles the library for it. */
export async function prepareRedis(
  hosts: LoadedSystem['redisHosts'],
  signal: AbortSignal,
): Promise<PreparedServer | Unsupported> {
  for (const [name, host] of hosts) {
    const problem = configProblem(host)
    if (problem !== undefined) return { unsupported: `The config of ${name} ${problem}.` }
  }
  const server = await installedServer(signal)
  if ('unsupported' in server) return server
  const library = await preloadLibrary('Redis', signal)
  return typeof library === 'string' ? { ...server, library } : library
}

/** Runs the installed server for each host of the service `redis`, with a library that replaces functions of the C library. */
export function redisAdapter(
  system: Pick<LoadedSystem, 'hostNames' | 'redisHosts'>,
  server: PreparedServer,
  settings: AdapterSettings,
): Adapter {
  const groups = new ProcessGroups()
  const disks = new Map(
    [...system.redisHosts.keys()].map((name) => [
      name,
      new RedisDisk(join(settings.directory, name)),
    ]),
  )
  const remote = remoteProgram(({ seed, directory }, receive, name) => {
    const host = system.redisHosts.get(name) as RedisHost
    const child = new LinkedProcess(groups, commandOf(server, host), directory)
    // The length of the directory's path would show in the server's use of memory.
    const node = { seed, directory: '.', reportsFiles: false }
    return new RedisLink({
      name,
      hosts: system.hostNames,
      host,
      disk: disks.get(name) as RedisDisk,
      receive,
      start: (fromServer) => child.start(node, fromServer, ignoredLibrary),
    })
  }, settings)
  const program = { ...remote, ownDiskOf: (name: string) => disks.get(name) }
  return { program, notes: [serverNote('redis', server)], close: () => groups.close() }
}

function commandOf({ path, library }: PreparedServer, host: RedisHost): NativeCommand {
  const env = {
    ...withoutUserVariables(),
    LD_PRELOAD: library,
    QUORATE_REDIS_CONFIG: configFileOf(host),
    TZ: 'UTC0',
    // Distributions link their own jemalloc, and Redis's copy has a prefix.
    MALLOC_CONF: allocatorOptions,
    JE_MALLOC_CONF: allocatorOptions,
  }
  return { executable: path, args: [configPath], env }
}
