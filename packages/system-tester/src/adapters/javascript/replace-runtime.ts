import { reportEscapes } from './escapes.ts'
import { replaceMessagePorts } from './message-ports.ts'
import { reportNativeAccess } from './native-access.ts'
import type { NodeState } from './node-state.ts'
import { replaceRandomness } from './randomness/randomness.ts'
import { replaceKill, reserveRealSigint } from './signals.ts'
import { replaceSqlite } from './sqlite.ts'
import { replaceStandardStreams } from './standard-streams.ts'
import { scheduleComputedWork } from './thread-pool/computed-work.ts'
import { replaceAtomicWaits } from './time/atomic-waits.ts'
import { replaceClocks } from './time/clocks.ts'
import { replacePerformanceTimeline } from './time/performance-timeline.ts'
import { replaceTimers } from './time/timers.ts'
import { replaceInVmContexts } from './vm-contexts.ts'

/** Replaces all that every node needs. Node.js's modules keep the timers that they find, so this must come first. */
export function replaceRuntime(node: NodeState): void {
  replaceTimers(node.timers)
  replaceStandardStreams(node.streams)
  reportEscapes(node.link)
  replaceKill(node.link, () => node.host?.beginTermination())
  reserveRealSigint()
  replaceRandomness(node)
  replaceClocks(node)
  replacePerformanceTimeline(node)
  replaceAtomicWaits(Atomics, node)
  replaceInVmContexts(node)
  replaceMessagePorts(node)
  replaceSqlite(node)
  reportNativeAccess(node)
  scheduleComputedWork(node.threadPool)
}
