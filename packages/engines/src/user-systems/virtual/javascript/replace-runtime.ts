import { replaceAtomicWaits } from './atomic-waits.ts'
import { replaceClocks } from './clocks.ts'
import { reportEscapes } from './escapes.ts'
import { replaceMessagePorts } from './message-ports.ts'
import { reportNativeAccess } from './native-access.ts'
import type { CurrentNode } from './node-state.ts'
import { replacePerformanceTimeline } from './performance-timeline.ts'
import { replaceRandomness, secondGenerator } from './randomness.ts'
import { replaceSqlite } from './sqlite.ts'
import { replaceStandardStreams } from './standard-streams.ts'
import { scheduleComputedWork } from './thread-pool/computed-work.ts'
import { replaceTimers } from './timers.ts'
import { replaceInVmContexts } from './vm-contexts.ts'

/** Replaces all that every node needs. Node.js's modules keep the timers that they find, so this must come first. */
export function replaceRuntime(current: CurrentNode): void {
  const link = () => current().link
  replaceTimers(() => current().timers)
  replaceStandardStreams(() => current().streams)
  reportEscapes(link)
  const second = secondGenerator(current)
  replaceRandomness(current, second)
  replaceClocks(current)
  replacePerformanceTimeline(current)
  replaceAtomicWaits(Atomics, current)
  replaceInVmContexts(current)
  replaceMessagePorts(current)
  replaceSqlite(current, second)
  reportNativeAccess(current)
  scheduleComputedWork(current)
}
