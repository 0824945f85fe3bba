// A thread that runs one node after another, each as a new instance of the same WebAssembly module.

import { parentPort, workerData } from 'node:worker_threads'
import type { openedSocket } from '../../messages/lockstep.ts'
import type { NodeSettings } from '../lockstep/adapter.ts'
import { SeededRandom } from '../lockstep/seeded-random.ts'
import { clockCalls } from './clock-calls.ts'
import { fileCalls } from './file-calls.ts'
import { errno, GuestMemory, type SystemCall } from './guest-memory.ts'
import { OpenFiles } from './open-files.ts'
import { preopensOf } from './preopens.ts'
import { SharedChannel } from './shared-channel.ts'
import { NodeEnded, nextCommand, ThreadLink } from './thread-link.ts'
import { type CompiledModule, wasiModuleName, webAssembly } from './web-assembly.ts'

export interface WasiWorkerData {
  readonly module: CompiledModule
  readonly argv: readonly string[]
  readonly channelMemory: SharedArrayBuffer
}

const { module, argv, channelMemory } = workerData as WasiWorkerData
const port = parentPort!
const channel = new SharedChannel(channelMemory)

for (;;) {
  const command = nextCommand(port, channel)
  if (command.kind === 'start') runNode(command.node)
}

function runNode({ seed, directory, reportsFiles }: NodeSettings): void {
  const link = new ThreadLink(port, channel)
  const files = new OpenFiles(link, preopensOf(module, directory), reportsFiles)
  const memory = new GuestMemory(() => instance.exports.memory.buffer)
  const calls = {
    ...processCalls(memory, new SeededRandom(seed), directory),
    ...clockCalls(memory, link),
    ...fileCalls(memory, files),
  }
  const imports = webAssembly.Module.imports(module).map(({ name }) => [
    name,
    calls[name] ?? (() => end({ escape: actionOf(name) })),
  ])
  const instance = new webAssembly.Instance(module, {
    [wasiModuleName]: Object.fromEntries(imports),
  })
  try {
    link.beginStep()
    instance.exports._start()
    link.reporter.report(exitWith(0))
  } catch (error) {
    const { message, stack } = error as Error
    const crash = {
      stderr: `${stack}\n`,
      failure: `was ended by a trap: ${message}`,
      cause: { kind: 'signal' },
    } as const
    const report = error instanceof NodeEnded ? error.report : crash
    if (report !== undefined) link.reporter.report(report)
  } finally {
    files.closeAll()
  }
}

/** This thread has no conditions of Node.js, so it takes only types from our other packages. */
function exitWith(exitCode: number) {
  return { failure: `exited with code ${exitCode}`, cause: { kind: 'exit', exitCode } } as const
}

function actionOf(call: string): string {
  return call.startsWith('sock_')
    ? ('opened a socket' satisfies typeof openedSocket)
    : `called WASI's ${call}`
}

function end(report: NodeEnded['report']): never {
  throw new NodeEnded(report)
}

function processCalls(
  memory: GuestMemory,
  random: SeededRandom,
  directory: string,
): Record<string, SystemCall> {
  // Go takes its working directory from PWD.
  const variables = Object.entries({ ...process.env, PWD: directory })
  const environment = variables.map(([name, value]) => `${name}=${value}`)
  const sizesOf = (strings: readonly string[]) => (count: number, size: number) => {
    memory.setUint32(count, strings.length)
    memory.setUint32(size, Buffer.byteLength(strings.join('')) + strings.length)
    return errno.success
  }
  const contentsOf = (strings: readonly string[]) => (pointers: number, start: number) => {
    let address = start
    for (const [index, text] of strings.entries()) {
      const bytes = Buffer.from(`${text}\0`)
      memory.setUint32(pointers + 4 * index, address)
      address += bytes.copy(memory.bytes(address, bytes.length))
    }
    return errno.success
  }
  return {
    args_sizes_get: sizesOf(argv),
    args_get: contentsOf(argv),
    environ_sizes_get: sizesOf(environment),
    environ_get: contentsOf(environment),
    proc_exit: (code: number) => end(exitWith(code)),
    random_get(address: number, length: number) {
      random.fill(memory.bytes(address, length))
      return errno.success
    },
  }
}
