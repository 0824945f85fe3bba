import type { HarnessLink } from './harness-link.ts'
import { define } from './wrapping.ts'

type CurrentLink = () => HarnessLink

const workerThreads = process.getBuiltinModule('node:worker_threads')
const realSetInterval = setInterval
/** libuv's `UV_ESRCH`. */
const noSuchProcess = process.platform === 'win32' ? -4040 : -3

/** Stops the program before it does something that virtual time cannot follow. */
export function reportEscapes(link: CurrentLink): void {
  // This loads `node:net`, which keeps the timer functions that it finds, so it must follow `replaceTimers`.
  const childProcess = process.getBuiltinModule('node:child_process')
  forbid(link, 'started a child process', childProcess.ChildProcess.prototype, ['spawn'])
  forbid(link, 'started a child process', childProcess, ['spawnSync', 'execSync', 'execFileSync'])
  forbid(link, 'started a worker thread', workerThreads, ['Worker'])
  answerSignalZero(link)
  refuseAddons(link)
}

/** Only the hosts of a system have virtual sockets. */
export function forbidSockets(link: CurrentLink): void {
  const net = process.getBuiltinModule('node:net')
  const dgram = process.getBuiltinModule('node:dgram')
  forbid(link, 'opened a socket', net.Socket.prototype, ['connect'])
  forbid(link, 'opened a socket', net.Server.prototype, ['listen'])
  forbid(link, 'opened a socket', dgram.Socket.prototype, ['bind'])
  forbid(link, 'opened a socket', globalThis, ['fetch'])
}

function forbid(link: CurrentLink, action: string, owner: object, names: readonly string[]): void {
  // Not an arrow function, since it also replaces a class.
  function report(): never {
    return link().escape(action)
  }
  for (const name of names) Object.defineProperty(owner, name, { value: report })
}

/** Lock files ask with the signal 0 whether a process exists. A node is the only process on its machine. */
function answerSignalZero(link: CurrentLink): void {
  // `process.kill` checks its arguments, and then calls this function.
  define(process, '_kill', (pid: unknown, signal: number): number => {
    if (signal !== 0) return link().escape('sent a signal')
    return Number(pid) === process.pid ? 0 : noSuchProcess
  })
}

/** Many addons only speed up a library that also works without them, so the refusal is an error that it can catch. */
function refuseAddons(link: CurrentLink): void {
  process.dlopen = (_module, file) => {
    const name = file.split(/node_modules[\\/]/).at(-1)
    const message = `Cannot load the native addon ${name} in virtual time`
    link().refusedAddon(`needs the native addon ${name}`, message)
    link().warn(`ran without the native addon ${name}, which virtual time cannot load`)
    throw Object.assign(new Error(message), { code: 'ERR_DLOPEN_DISABLED' })
  }
}

const checkIntervalMs = 1_000
const maxIdleChecks = 2
/** A process that uses less processor time than this between two checks is only waiting. */
const maxIdleMicros = 5_000

/** A step ends when the event loop is empty, which it never is while a handle such as a `MessagePort` waits. */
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
