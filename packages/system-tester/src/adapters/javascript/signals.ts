import { endedWithoutListener } from '../../messages/lockstep.ts'
import type { HarnessLink } from './harness-link.ts'
import { define, wrapFunction } from './wrapping.ts'

const { signals } = process.getBuiltinModule('node:os').constants
/** libuv's `UV_ESRCH` and `UV_EINVAL`. */
const noSuchProcess = process.platform === 'win32' ? -4040 : -3
const noSuchSignal = process.platform === 'win32' ? -4071 : -22

/** The signals that do nothing to a process without a listener. Node.js itself ignores the first two. */
const ignored = ['SIGPIPE', 'SIGXFSZ', 'SIGCHLD', 'SIGCONT', 'SIGURG', 'SIGWINCH']
/** These stop a process without a listener, or open its inspector. */
const unsupported = ['SIGSTOP', 'SIGTSTP', 'SIGTTIN', 'SIGTTOU', 'SIGUSR1']

/** Gives the harness's SIGTERM to the program's listeners. */
export function receiveSigterm(link: HarnessLink): void {
  if (hasListener('SIGTERM')) callListeners('SIGTERM')
  else link.endBySignal(endedWithoutListener)
}

/** The harness sends a real SIGINT to get the stack of an endless loop. A listener of the program's would turn that off. */
export function reserveRealSigint(): void {
  const emitter: NodeJS.EventEmitter = process
  for (const event of ['newListener', 'removeListener']) {
    for (const listener of emitter.listeners(event)) {
      emitter.off(event, listener as () => void)
      emitter.on(event, (name, ...rest) => name === 'SIGINT' || listener(name, ...rest))
    }
  }
}

function hasListener(name: NodeJS.Signals): boolean {
  return name !== 'SIGKILL' && name !== 'SIGSTOP' && process.listenerCount(name) > 0
}

function callListeners(name: NodeJS.Signals): void {
  Reflect.apply(process.emit, process, [name, name, signals[name]])
}

function applyDefault(link: HarnessLink, name: NodeJS.Signals): void {
  if (unsupported.includes(name)) link.escape(`sent itself ${name}`)
  if (!ignored.includes(name)) link.endBySignal(`was ended by ${name}`)
}

/**
 * A node is the only process on its machine, which is what the signal 0 finds when a lock file names another process. The
 * host of a system may also signal itself.
 * @param terminating called when the process asks itself to end
 */
export function replaceKill(link: HarnessLink, terminating: () => void): void {
  // `process.kill` checks its arguments and then calls `_kill`. The adapter needs the real `_kill` to end the process.
  const realKill: unknown = Reflect.get(process, '_kill')
  const restore = () => define(process, '_kill', realKill)
  // The program may replace the global function later, for example with a mock.
  const wait = setTimeout
  function kill(pid: unknown, signal: number): number {
    restore()
    const isOwn = Number(pid) === process.pid
    if (signal === 0) return isOwn ? 0 : noSuchProcess
    const name = (Object.keys(signals) as NodeJS.Signals[]).find((one) => signals[one] === signal)
    if (!link.isHost) return link.escape('sent a signal')
    if (!isOwn) return link.escape('sent a signal to another process')
    if (name === undefined) return noSuchSignal
    if (name === 'SIGTERM' || name === 'SIGINT') terminating()
    // A listener runs in a later turn of the event loop, and does not keep the process alive until then.
    if (hasListener(name)) wait(() => callListeners(name), 0).unref()
    else applyDefault(link, name)
    return 0
  }
  wrapFunction(process, 'kill', (real, args) => {
    define(process, '_kill', kill)
    try {
      return real(...args)
    } finally {
      restore()
    }
  })
}
