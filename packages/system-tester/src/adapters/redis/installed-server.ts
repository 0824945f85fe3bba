import type { Unsupported } from '../lockstep/adapter.ts'
import { findProgram, type InstalledServer, versionOf } from '../native/installed-program.ts'

const installation =
  'with `apt install redis-server`, `dnf install valkey` or `conda install -c conda-forge redis-server`'
const requirements = {
  marker: 'redis_version:',
  pattern: / v=(\S+).* build=(\w+)/,
  minVersion: '6.2',
}

/** The `redis-server` on the `PATH`, or else the `valkey-server`. */
export async function installedServer(signal: AbortSignal): Promise<InstalledServer | Unsupported> {
  if (process.platform !== 'linux')
    return { unsupported: 'The service redis needs Linux: run the test in a container, or in WSL.' }
  const path = findProgram(['redis-server', 'valkey-server'])
  if (path === undefined)
    return {
      unsupported: `The service redis needs redis-server or valkey-server on the PATH: install one ${installation}.`,
    }
  const version = await versionOf(path, requirements, signal)
  if ('problem' in version)
    return {
      unsupported: `${path} ${version.problem}. Install a server ${installation}, and put its folder first on the PATH.`,
    }
  const product = version.input.startsWith('Redis') ? 'Redis' : 'Valkey'
  return { path, description: `${product} ${version[1]} (build ${version[2]})` }
}
