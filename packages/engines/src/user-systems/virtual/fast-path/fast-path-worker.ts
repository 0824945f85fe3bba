// The process of the fast path. It has a harness and all the nodes, and runs the plans that it is sent. When a node
// does something that cannot be isolated, the process kills itself, and its parent runs the plan in processes.

import type { LockstepProgram, TestPlan } from '@quorate/core/user-systems/index'
import { BlockingPipe } from '../javascript/blocking-pipe.ts'
import type { Entry, Setup } from './messages.ts'
import { SharedProcess } from './shared-process.ts'

/** The parent takes a long silence for an endless loop. */
const maxHeldMs = 100
/** Node.js never frees the sockets of a killed node, nor what they refer to. */
const maxResidentBytes = 768 * 2 ** 20

const { flushCompileCache } = process.getBuiltinModule('node:module')
const { serialize } = process.getBuiltinModule('node:v8')
const realNowMs = performance.now.bind(performance)
const pipe = new BlockingPipe()
const setup = JSON.parse(pipe.readLine()) as Setup
const shared = await SharedProcess.create(setup)
// The harness is loaded only now, since the modules of Node.js that it imports must find the replaced timers.
const { runInVirtualTime } = await import('@quorate/core/user-systems/harness/virtual-time')
const { remoteProgram } = await import('../lockstep/remote-node.ts')
await shared.loadForHarness(loadUsersWorkload)
// Node.js would write its cache at the exit, but this process is killed. Node.js 20 has no such cache.
flushCompileCache?.()

let entries: Entry[] = []
let flushedMs = Number.NEGATIVE_INFINITY
const program = recordedProgram()
for (;;) {
  const run = await runInVirtualTime(JSON.parse(pipe.readLine()) as TestPlan, program)
  shared.checkIsolation()
  shared.leaveNodeDirectories()
  const isSpent = process.memoryUsage.rss() > maxResidentBytes
  entries.push({ traceHash: run.trace.hash, modules: shared.takeLoadedModules(), isSpent })
  flush()
}

async function loadUsersWorkload(): Promise<void> {
  if (Object.values(setup.programs).some(({ host }) => host)) {
    const { loadSystem } = await import('../../systems/system-file.ts')
    await loadSystem(setup.workload)
  } else if (setup.workload.includes('.')) {
    const { loadWorkload } = await import('../../user-workload.ts')
    await loadWorkload(setup.workload)
  }
}

function recordedProgram(): LockstepProgram {
  const { start, filesOf } = remoteProgram(
    (node, receive, name) => {
      const link = shared.start(node, name, (report) => {
        entries.push(report)
        receive(report)
      })
      return {
        close: link.close,
        send(input) {
          if (realNowMs() - flushedMs > maxHeldMs) flush()
          link.send(input)
        },
      }
    },
    { directory: setup.directory, stepTimeoutMs: Number.POSITIVE_INFINITY },
  )
  return {
    start,
    filesOf(name) {
      const files = filesOf!(name)
      return {
        replace: (tree) => files.replace(tree),
        read() {
          const tree = files.read()
          entries.push({ files: serialize(tree).toString('base64') })
          return tree
        },
      }
    },
  }
}

function flush(): void {
  pipe.write(`${JSON.stringify(entries)}\n`)
  entries = []
  flushedMs = realNowMs()
}
