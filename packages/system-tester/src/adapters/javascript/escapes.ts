import { realSpawnSync } from '@quorate/user-code/loader/real-spawn'
import { openedSocket } from '../../messages/lockstep.ts'
import { callSite, type HarnessLink } from './harness-link.ts'
import { whenLoaded } from './module-loading.ts'
import { define } from './wrapping.ts'

const workerThreads = process.getBuiltinModule('node:worker_threads')
const realSetInterval = setInterval

/** Stops the program before it does something that virtual time cannot follow. */
export function reportEscapes(link: HarnessLink): void {
  whenLoaded('child_process', () => {
    const childProcess = process.getBuiltinModule('node:child_process')
    realSpawnSync()
    forbid(link, 'started a child process', childProcess.ChildProcess.prototype, ['spawn'])
    forbid(link, 'started a child process', childProcess, ['spawnSync', 'execSync', 'execFileSync'])
  })
  refuseWorkers(link)
  forbid(link, 'started a worker thread', globalThis, ['Worker'])
  forbid(link, 'called process.execve', process, ['execve'])
  forbid(link, 'sent a signal', process, ['_debugProcess'])
  whenLoaded('inspector', () =>
    forbid(link, 'opened the inspector', process.getBuiltinModule('node:inspector'), ['open']),
  )
  refuseAddons(link)
}

/** Only the hosts of a system have virtual sockets. */
export function forbidSockets(link: HarnessLink): void {
  const net = process.getBuiltinModule('node:net')
  const dgram = process.getBuiltinModule('node:dgram')
  forbid(link, openedSocket, net.Socket.prototype, ['connect'])
  forbid(link, openedSocket, net.Server.prototype, ['listen'])
  forbid(link, openedSocket, dgram.Socket.prototype, ['bind'])
  forbid(link, openedSocket, globalThis, ['fetch'])
}

function forbid(link: HarnessLink, action: string, owner: object, names: readonly string[]): void {
  // Not an arrow function, since it also replaces a class.
  function report(): never {
    return link.escape(action)
  }
  for (const name of names) if (name in owner) define(owner, name, report)
}

/**
 * A new NestJS project has a worker that only sends telemetry to a service on the internet. No host can reach that
 * service, so a worker that does nothing takes its place.
 */
function refuseWorkers(link: HarnessLink): void {
  const { EventEmitter } = process.getBuiltinModule('node:events')
  function Worker(): object {
    const site = callSite()
    if (link.isHost && site.startsWith(' in thread-stream'))
      link.stop(
        "started a worker thread for pino's option transport, which Quorate does not support in a system: leave that option out in the test",
      )
    if (!/^ in @nestjs[\\/]observe[\\/]/.test(site)) link.escape('started a worker thread')
    link.warn('ran without the worker thread of @nestjs/observe, which only sends telemetry')
    return Object.assign(new EventEmitter(), { terminate: () => Promise.resolve(0) })
  }
  define(workerThreads, 'Worker', Worker)
}

/** Many addons only speed up a library that also works without them, so the refusal is an error that it can catch. */
function refuseAddons(link: HarnessLink): void {
  function refuse(file: unknown): never {
    const name = String(file)
      .split(/node_modules[\\/]/)
      .at(-1)
    const message = `Cannot load the native addon ${name} in virtual time`
    link.refusedAddon(`needs the native addon ${name}`, message)
    link.warn(`ran without the native addon ${name}, which virtual time cannot load`)
    throw Object.assign(new Error(message), { code: 'ERR_DLOPEN_DISABLED' })
  }
  process.dlopen = (_module, file) => refuse(file)
  whenLoaded('ffi', () => {
    const ffi = process.getBuiltinModule('node:ffi')!
    for (const name of ['dlopen', 'DynamicLibrary']) define(ffi, name, refuse)
  })
}

const checkIntervalMs = 1_000
const maxIdleChecks = 2
/** A process that uses less processor time than this between two checks is only waiting. */
const maxIdleMicros = 5_000

/** A step ends when the event loop is empty, which it never is while a native handle waits. */
export function reportIdleHandles(link: HarnessLink): void {
  let last = { step: -1, micros: 0, idleChecks: 0 }
  realSetInterval(() => {
    const { user, system } = process.cpuUsage()
    const resources = process.getActiveResourcesInfo()
    const isIdle =
      last.step === link.steps &&
      user + system - last.micros < maxIdleMicros &&
      resources.length > 0 &&
      !resources.some((name) => /Req|Immediate/.test(name))
    last = { step: link.steps, micros: user + system, idleChecks: isIdle ? last.idleChecks + 1 : 0 }
    if (last.idleChecks >= maxIdleChecks)
      link.escape(`kept a ${[...new Set(resources)].join(' and a ')} open`)
  }, checkIntervalMs).unref()
}
