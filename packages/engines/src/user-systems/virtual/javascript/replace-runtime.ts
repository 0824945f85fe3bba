import { replaceClocks } from './clocks.ts'
import { reportEscapes } from './escapes.ts'
import type { CurrentNode } from './node-state.ts'
import { replaceRandomness } from './randomness.ts'
import { replaceStandardStreams } from './standard-streams.ts'
import { scheduleComputedWork } from './thread-pool/computed-work.ts'
import { replaceTimers } from './timers.ts'

/** Replaces all that every node needs. Node.js's modules keep the timers that they find, so this must come first. */
export function replaceRuntime(current: CurrentNode): void {
  const link = () => current().link
  replaceTimers(() => current().timers)
  replaceStandardStreams(() => current().streams)
  reportEscapes(link)
  replaceRandomness(current)
  replaceClocks(current)
  scheduleComputedWork(current)
}
