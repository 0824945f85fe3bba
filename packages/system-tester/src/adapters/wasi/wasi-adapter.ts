import { Worker } from 'node:worker_threads'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import type { Adapter, AdapterSettings, NodeSettings, Unsupported } from '../lockstep/adapter.ts'
import { type AdapterLink, remoteProgram } from '../lockstep/remote-node.ts'
import { isLastOfStep, type StepReport } from '../lockstep/step-report.ts'
import { decodeReport, lineReader } from '../lockstep/wire-format.ts'
import { SharedChannel } from './shared-channel.ts'
import type { WorkerCommand } from './thread-link.ts'
import type { WasiWorkerData } from './wasi-worker.ts'
import { type CompiledModule, wasiModuleName, webAssembly } from './web-assembly.ts'

const workerFile = siblingModule(import.meta.url, 'wasi-worker')
/** Go's goroutines have their own stacks, but each call also takes a frame of the thread's stack. */
const stackSizeMb = 64
/** The harness blocks for a step this long at most. Then it waits in its event loop, where it can notice Ctrl-C. */
const maxBlockingMs = 5
const maxWaitMs = 1_000

/** Runs each node in a thread, as an instance of a module that is compiled once. Threads are reused. */
export function wasiAdapter(
  module: CompiledModule,
  argv: readonly string[],
  settings: AdapterSettings,
): Adapter | Unsupported {
  const { imports, exports } = webAssembly.Module
  const isCommand = exports(module).some(({ name }) => name === '_start')
  if (!isCommand || imports(module).some((each) => each.module !== wasiModuleName)) {
    return { unsupported: 'The module is not a command for WASI preview 1: build it for wasip1.' }
  }
  const threads: NodeThread[] = []
  const program = remoteProgram((node, receive) => {
    let thread = threads.find((each) => each.isIdle)
    if (thread === undefined) {
      thread = new NodeThread({ module, argv })
      threads.push(thread)
    }
    return thread.start(node, receive)
  }, settings)
  const close = (): void => {
    for (const thread of threads.splice(0)) thread.terminate()
  }
  return { program, close }
}

class NodeThread {
  readonly #channel = new SharedChannel()
  readonly #worker: Worker
  #receive: ((report: StepReport) => void) | undefined
  #isInStep = false
  #hasEnded = false
  readonly #parse = lineReader((line) => {
    const report = decodeReport(line)
    if (isLastOfStep(report)) this.#isInStep = false
    this.#receive?.(report)
  })

  constructor(data: Omit<WasiWorkerData, 'channelMemory'>) {
    const workerData: WasiWorkerData = { ...data, channelMemory: this.#channel.memory }
    this.#worker = new Worker(workerFile, {
      workerData,
      execArgv: [],
      resourceLimits: { stackSizeMb },
    })
    this.#worker.on('error', (error: Error) => {
      this.#hasEnded = true
      this.#receive?.({ failure: `crashed: ${error.message}`, cause: { kind: 'stuck' } })
    })
  }

  get isIdle(): boolean {
    return this.#receive === undefined && !this.#hasEnded
  }

  start(node: NodeSettings, receive: (report: StepReport) => void): AdapterLink {
    this.#receive = receive
    this.#send({ kind: 'start', node })
    return {
      pid: () => process.pid,
      send: (input) => {
        this.#isInStep = true
        this.#send({ kind: 'step', input })
        this.#readReports()
      },
      flush: () => this.#parse(this.#channel.takeReports()),
      close: (isInStep) => {
        this.#receive = undefined
        // During a step the thread reads no commands.
        if (isInStep) this.terminate()
        else this.#send({ kind: 'stop' })
      },
    }
  }

  terminate(): void {
    this.#hasEnded = true
    void this.#worker.terminate()
  }

  #send(command: WorkerCommand): void {
    if (command.kind !== 'step' || !this.#channel.putStep(command.input))
      this.#worker.postMessage(command)
    this.#channel.announceCommand()
  }

  #readReports(): void {
    if (this.#channel.awaitTurn(maxBlockingMs)) this.#parse(this.#channel.takeReports())
    if (this.#isInStep && !this.#hasEnded)
      void this.#channel.nextTurn(maxWaitMs).then(() => this.#readReports())
  }
}
