import { randomUUID } from 'node:crypto'
import { setFlagsFromString } from 'node:v8'
import { Worker } from 'node:worker_threads'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { threadArguments } from '../threads/thread-arguments.ts'
import { cells, type WatchdogData } from './shared-state.ts'
import { interruptibleLoops } from './v8-flags.ts'

/** An exit waits this long at most for the watchdog to disconnect. */
const maxExitDelayMs = 2000

/** The watchdog's thread, as its owner sees it. The thread starts on demand, and serves all later jobs too. */
export class WatchdogLink {
  readonly probeKey = `quorate watchdog ${randomUUID()}`
  readonly state = new Int32Array(new SharedArrayBuffer(4 * Object.keys(cells).length))
  #worker: Worker | undefined
  #watching: Promise<void> | undefined
  #onAnswer = () => {}

  /** Resolves when the watchdog is watching. */
  begin(parentFd?: number): Promise<void> {
    this.#watching ??= new Promise((resolve) => {
      const worker = this.#worker ?? this.#startWorker(parentFd)
      if (worker.threadId === -1) return resolve()
      worker.ref()
      this.#onAnswer = () => {
        worker.unref()
        resolve()
      }
      worker.postMessage('begin')
    })
    return this.#watching
  }

  end(): void {
    if (this.#watching) this.#worker?.postMessage('end')
    this.#watching = undefined
    Atomics.store(this.state, cells.hasThreads, 0)
  }

  #startWorker(parentFd: number | undefined): Worker {
    // A process that Quorate starts has the flags from the beginning, since a change invalidates the compile cache.
    for (const flag of interruptibleLoops) setFlagsFromString(flag)
    const workerData: WatchdogData = { probeKey: this.probeKey, state: this.state, parentFd }
    const file = siblingModule(import.meta.url, 'watchdog-worker')
    // The thread must not run the modules that `NODE_OPTIONS` preloads.
    const env = { ...process.env, NODE_OPTIONS: '' }
    const worker = new Worker(file, { workerData, execArgv: threadArguments(), env })
    // A job is still worth doing if its watchdog cannot run.
    worker.on('error', () => {})
    for (const event of ['message', 'exit']) worker.on(event, () => this.#onAnswer())
    process.on('exit', () => this.#disconnect(worker))
    this.#worker = worker
    return worker
  }

  /** Node.js prints "Waiting for the debugger to disconnect" if a session is connected when it exits. */
  #disconnect(worker: Worker): void {
    if (Atomics.compareExchange(this.state, cells.connection, 0, -1) !== 1) return
    worker.postMessage('end')
    Atomics.wait(this.state, cells.connection, 1, maxExitDelayMs)
    // This thread learns of the disconnection by an interrupt, which it handles while it waits.
    Atomics.wait(this.state, cells.hasThreads, Atomics.load(this.state, cells.hasThreads), 1)
  }
}
