// Node.js imports this before the user's program, in each node's process. These modules get
// Node.js's own with `getBuiltinModule`, since importing them would add a fifth to the start-up time.

import type { FileOperation } from '@quorate/core/maelstrom/protocol/files'
import type { HostSettings } from '../lockstep/adapter.ts'
import { replaceClocks } from './clocks.ts'
import { forbidSockets, reportEscapes } from './escapes.ts'
import { HarnessLink } from './harness-link.ts'
import { replaceRandomness } from './randomness.ts'
import { replaceStandardStreams } from './standard-streams.ts'
import { replaceTimers } from './timers.ts'

const { syncBuiltinESMExports } = process.getBuiltinModule('node:module')
const realSetImmediate = setImmediate
const link = new HarnessLink()
const timers = replaceTimers(link)
const stdin = replaceStandardStreams(link)
reportEscapes(link)
const { seed, directory, reportsFiles, checksFileHooks, host: hostSettings } = link.start()
process.chdir(directory)
if (reportsFiles) await reportFiles()
replaceRandomness(seed)
replaceClocks(link)
const host = hostSettings && (await startHost(hostSettings))
if (!host) forbidSockets(link)
syncBuiltinESMExports()

// Node.js emits `beforeExit` when its own event loop is empty: all promises have settled that can, and
// all imports and file operations have finished. That is the moment for the next virtual event.
process.emit = new Proxy(process.emit, {
  apply(emit, self, args: unknown[]) {
    if (args[0] === 'beforeExit' && isAlive()) {
      realSetImmediate(nextEvent())
      return true
    }
    try {
      return Reflect.apply(emit, self, args)
    } finally {
      if (args[0] === 'exit') link.exit()
    }
  },
})

async function startHost(settings: HostSettings) {
  const { SystemHost } = await import('./system-host.ts')
  const { replaceNetwork } = await import('./sockets/replace-network.ts')
  const started = new SystemHost(link, settings)
  replaceNetwork(() => started.sockets)
  return started
}

async function reportFiles(): Promise<void> {
  const { reportFileOperations } = await import('./file-operations.ts')
  const { interfaceWithoutHooks } = await import('./file-hook-check.ts')
  const checked: FileOperation<string>[] = []
  let note = (operation: FileOperation<string>): void => void checked.push(operation)
  reportFileOperations((operation) => note(operation))
  const missed = checksFileHooks && (await interfaceWithoutHooks(checked))
  if (missed) {
    const version = `Node.js ${process.versions.node}`
    link.escape(
      `runs on ${version}, where Quorate's private hooks miss the ${missed} calls of node:fs`,
    )
  }
  note = (operation) => link.reporter.noteFileOperation(operation)
}

/** A program exits when it has no timer and does not read its input, as it does in real time. */
function isAlive(): boolean {
  if (host) return host.keepsProgramAlive || timers.keepProgramAlive
  const isReading = stdin.readableFlowing === true || stdin.listenerCount('readable') > 0
  return (isReading && !stdin.destroyed) || timers.keepProgramAlive
}

/** Waits, for as many steps as it takes, until a line has arrived or a timer is due. */
function nextEvent(): () => void {
  for (;;) {
    const line = link.unread.shift()
    if (line !== undefined) return () => stdin.push(line)
    const hostLine = link.hostLines.shift()
    if (hostLine !== undefined) return () => host?.receive(hostLine)
    const timer = timers.queue.first()
    if (timer !== undefined && timer.dueMicros <= link.monotonicMicros) {
      timers.queue.removeFirst()
      return timer.run
    }
    link.wait(timer?.dueMicros)
  }
}
