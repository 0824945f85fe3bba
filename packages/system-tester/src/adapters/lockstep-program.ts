import { readFileSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import { jobCode } from '@quorate/user-code/job-code'
import type { LoadedSystem } from '../system-files/system-file.ts'
import { type GoSource, goSourceAt } from './go/go-build.ts'
import { goModuleOf } from './go/go-module.ts'
import { isGoBinary, sourceOfBinary } from './go/source-of-binary.ts'
import { javaScriptAdapter } from './javascript/javascript-adapter.ts'
import { launchOf, type NodeCommand } from './launch/launch.ts'
import type { Adapter, AdapterSettings, Unsupported } from './lockstep/adapter.ts'
import { postgresAdapter } from './postgres/postgres-adapter.ts'
import { pythonAdapter } from './python/python-adapter.ts'
import { prepareRedis, redisAdapter } from './redis/redis-adapter.ts'
import { isRustBinary, rustAdapter } from './rust/rust-adapter.ts'
import { wasiAdapter } from './wasi/wasi-adapter.ts'
import { webAssembly } from './wasi/web-assembly.ts'

export interface PreparedProgram extends Adapter {
  readonly language: string
}

type Prepared = PreparedProgram | Unsupported

/** A step often loads a whole program, so the job's limit for one call can only raise this. */
function defaultStepTimeoutMs(): number {
  return 1_000 * Math.max(10, jobCode().watch?.limitSeconds ?? 0)
}

/**
 * Prepares the hosts of a system, which run only in virtual time.
 * @param templates the directory in which the main thread has made the templates of the databases
 */
export async function systemProgramOf(
  system: LoadedSystem,
  directory: string,
  signal: AbortSignal,
  templates?: string,
): Promise<Prepared> {
  const linksOf = (name: string) =>
    new Map(Object.entries(system.hosts.get(name)?.settings.links ?? {}))
  const settings = { directory, linksOf, stepTimeoutMs: defaultStepTimeoutMs(), signal }
  const { redisHosts, postgresHosts } = system
  const server = redisHosts.size > 0 ? await prepareRedis(redisHosts, signal) : undefined
  if (server && 'unsupported' in server) return server
  const scripts = javaScriptAdapter(system.hosts, settings)
  if ('unsupported' in scripts) return scripts
  const postgres =
    postgresHosts.size > 0
      ? await postgresAdapter(system, settings, templates).catch((error: unknown) => {
          scripts.close()
          throw error
        })
      : undefined
  const redis = server && redisAdapter(system, server, settings)
  const services = [redis ?? [], postgres ?? []].flat()
  const programOf = (name = '') =>
    ((redisHosts.has(name) && redis) || (postgresHosts.has(name) && postgres) || scripts).program
  return named('JavaScript', {
    ...postgres,
    ...scripts,
    notes: services.flatMap(({ notes = [] }) => notes),
    // All hosts have their directories in one place.
    program: {
      ...scripts.program,
      start: (seed, node) => programOf(node?.name).start(seed, node),
      ownDiskOf: (name) => programOf(name).ownDiskOf?.(name),
    },
    close() {
      for (const adapter of [...services, scripts]) adapter.close()
    },
  })
}

/**
 * Prepares a program for virtual time, or says why it must run in real time.
 * @param stepTimeoutMs how long a node may compute or block before it waits again
 */
export async function lockstepProgramOf(
  command: NodeCommand,
  signal: AbortSignal,
  stepTimeoutMs = defaultStepTimeoutMs(),
): Promise<Prepared> {
  signal.throwIfAborted()
  const settings = { directory: command.directory, stepTimeoutMs, signal }
  const launch = launchOf(command)
  switch (launch.kind) {
    case 'javascript':
      return named('JavaScript', javaScriptAdapter(launch, settings))
    case 'python':
      return named('Python', await pythonAdapter(launch, settings, signal))
    case 'go-source':
      return await prepareGo(goSourceAt(command.bin), command, settings, signal)
    case 'wasi':
      return await prepareWasi(command, settings)
    case 'other':
      return await prepareBinary(command, settings, signal)
  }
}

async function prepareBinary(
  command: NodeCommand,
  settings: AdapterSettings,
  signal: AbortSignal,
): Promise<Prepared> {
  const { bin } = command
  const bytes = statSync(bin).isFile() ? readFileSync(bin) : Buffer.alloc(0)
  if (!isGoBinary(bytes)) {
    if (isRustBinary(bytes))
      return named('Rust', await rustAdapter(command, bytes, settings, signal))
    const what = 'a Node.js or Python script, a Go program, a Rust binary or a WASI module'
    return {
      unsupported: `Virtual time needs --bin to name ${what}, and ${basename(bin)} is none of them.`,
    }
  }
  const source = await sourceOfBinary(bin, bytes, signal)
  return 'unsupported' in source ? source : await prepareGo(source, command, settings, signal)
}

async function prepareGo(
  source: GoSource,
  { bin, args }: NodeCommand,
  settings: AdapterSettings,
  signal: AbortSignal,
): Promise<Prepared> {
  const module = await goModuleOf(source, signal)
  return 'unsupported' in module
    ? module
    : named('Go', wasiAdapter(module, [bin, ...args], settings))
}

async function prepareWasi(
  { bin, args }: NodeCommand,
  settings: AdapterSettings,
): Promise<Prepared> {
  const module = await webAssembly.compile(readFileSync(bin)).catch(() => undefined)
  if (module === undefined) {
    return {
      unsupported: `${basename(bin)} is not a valid WebAssembly module: build it for wasip1.`,
    }
  }
  return named('WebAssembly', wasiAdapter(module, [bin, ...args], settings))
}

function named(language: string, adapter: Adapter | Unsupported): Prepared {
  return 'unsupported' in adapter ? adapter : { language, ...adapter }
}
