// Node.js imports this before the user's program, in each node's process. These modules get
// Node.js's own with `getBuiltinModule`, since importing them would add a fifth to the start-up time.

import { FunctionRecorder } from '../../function-coverage/function-recorder.ts'
import type { HostSettings, NodeSettings } from '../lockstep/adapter.ts'
import { coverageRequest, decodeStep, encodeReport } from '../lockstep/wire-format.ts'
import { BlockingPipe } from './blocking-pipe.ts'
import { forbidSockets, reportIdleHandles } from './escapes.ts'
import { replaceFiles } from './files/replace-files.ts'
import { HarnessLink } from './harness-link.ts'
import { hostErrorOf } from './host-errors.ts'
import { NodeState } from './node-state.ts'
import { replaceRuntime } from './replace-runtime.ts'
import { delayWebAssemblyOptimizer } from './web-assembly-tiering.ts'
import { wrapFunction } from './wrapping.ts'

const { flushCompileCache, syncBuiltinESMExports } = process.getBuiltinModule('node:module')
const realSetImmediate = setImmediate
const pipe = new BlockingPipe()
// A spare process waits here until the harness needs it.
const settings = JSON.parse(pipe.readLine()) as NodeSettings
const link: HarnessLink = new HarnessLink(settings.host !== undefined, {
  send(report) {
    // The program is loaded now. Node.js would write its cache at the exit, but a node is killed.
    // Node.js 20 has no such cache.
    if (report.endsStep && link.steps === 1) flushCompileCache?.()
    pipe.write(encodeReport(report))
  },
  receive() {
    const line = pipe.readLine()
    return line === coverageRequest ? link.endWithCoverage() : decodeStep(line)
  },
})
link.beginStep(decodeStep(pipe.readLine()))
const node = new NodeState(link, settings)
const afterEvent = () => node.timers.immediates.afterEvent()
process.chdir(settings.directory)
replaceRuntime(node)
reportIdleHandles(link)
await replaceFiles(node, settings)
if (settings.host) await startHost(settings.host)
else forbidSockets(link)
if (settings.recordsCoverage) link.recorder = FunctionRecorder.start()
syncBuiltinESMExports()

// Node.js emits `beforeExit` when its own event loop is empty: all promises have settled that can, and
// all imports and all work on the real thread pool have finished. That is the moment for the next virtual event.
process.emit = new Proxy(process.emit, {
  apply(emit, self, args: unknown[]) {
    if (args[0] === 'uncaughtExceptionMonitor') link.note(hostErrorOf(args[1], settings.directory))
    if (args[0] === 'beforeExit' && node.isAlive) {
      realSetImmediate(nextEvent())
      realSetImmediate(afterEvent)
      return true
    }
    if (args[0] === 'beforeExit' && !mayEmitBeforeExit()) return false
    try {
      return Reflect.apply(emit, self, args)
    } finally {
      if (args[0] === 'exit') link.exit()
    }
  },
})

// A listener of `exit` may call `process.exit` again, and a library may run its own code just before the real exit.
wrapFunction(process, 'reallyExit', (real, args) => {
  link.exit()
  return real(...args)
})

let isOutOfWork = false

/**
 * A listener of `beforeExit` may set a virtual timer, which Node.js cannot see. So the event loop gets one more turn. If
 * the program then still has no work, the listeners must not run again.
 */
function mayEmitBeforeExit(): boolean {
  if (isOutOfWork) return false
  realSetImmediate(() => {
    isOutOfWork = !node.isAlive
  })
  return true
}

async function startHost(hostSettings: HostSettings): Promise<void> {
  const { SystemHost } = await import('./system-host.ts')
  const { replaceNetwork } = await import('./sockets/replace-network.ts')
  const host = new SystemHost(node, hostSettings, settings.directory)
  node.host = host
  replaceNetwork(host.sockets)
  delayWebAssemblyOptimizer()
}

/** Waits, for as many steps as it takes, until a line has arrived, or a timer or some work is due. */
function nextEvent(): () => void {
  for (;;) {
    const event = node.takeEvent()
    if (event !== undefined) return event
    link.wait(node.wait)
  }
}
