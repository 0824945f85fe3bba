import { reportEscapes } from './escapes.ts'
import { replaceMessagePorts } from './message-ports.ts'
import { reportNativeAccess } from './native-access.ts'
import type { CurrentNode } from './node-state.ts'
import { replaceRandomness } from './randomness/randomness.ts'
import { replaceSqlite } from './sqlite.ts'
import { replaceStandardStreams } from './standard-streams.ts'
import { scheduleComputedWork } from './thread-pool/computed-work.ts'
import { replaceAtomicWaits } from './time/atomic-waits.ts'
import { replaceClocks } from './time/clocks.ts'
import { replacePerformanceTimeline } from './time/performance-timeline.ts'
import { replaceTimers } from './time/timers.ts'
import { replaceInVmContexts } from './vm-contexts.ts'

/** Replaces all that every node needs. Node.js's modules keep the timers that they find, so this must come first. */
export function replaceRuntime(current: CurrentNode): void {
  const link = () => current().link
  replaceTimers(() => current().timers)
  replaceStandardStreams(() => current().streams)
  reportEscapes(link)
  replaceRandomness(current)
  replaceClocks(current)
  replacePerformanceTimeline(current)
  replaceAtomicWaits(Atomics, current)
  replaceInVmContexts(current)
  replaceMessagePorts(current)
  replaceSqlite(current)
  reportNativeAccess(current)
  scheduleComputedWork(current)
}
