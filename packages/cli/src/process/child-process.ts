// The side of a command that runs as the child of `parent-process.ts`.

import { writeSync } from 'node:fs'
import { Writable } from 'node:stream'
import { isatty, WriteStream } from 'node:tty'
import { interruptibleLoops } from '@quorate/user-code/watchdog/v8-flags'

/** Signals that ask a command to end and to report what is known so far. */
export const interruptions = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

export const childVariable = 'QUORATE_SUPERVISED'
const standardErrorFd = 3
/** A socket to the parent. */
export const parentFd = 4

export const isChildProcess = process.env[childVariable] !== undefined
// A user's code may start another command.
delete process.env[childVariable]
// Node.js refuses V8's flags for a thread, to which a user's code may pass these arguments.
if (isChildProcess) process.execArgv.splice(0, interruptibleLoops.length)

let hasAcknowledged = false

/** Makes `process.stderr` write to the parent's standard error, in order with the standard output. */
export function useParentsStandardError(): void {
  const stream = isatty(standardErrorFd)
    ? new WriteStream(standardErrorFd)
    : new Writable({ write: (chunk: Uint8Array, _encoding, done) => done(writeAll(chunk)) })
  Object.defineProperty(process, 'stderr', {
    value: Object.assign(stream, { fd: standardErrorFd }),
  })
}

function writeAll(chunk: Uint8Array): Error | undefined {
  for (let written = 0; written < chunk.length; ) {
    try {
      written += writeSync(standardErrorFd, chunk, written)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') return error as Error
      // Another process has made the pipe non-blocking, and its reader is slow.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5)
    }
  }
  return undefined
}

/** Tells the parent, if there is one, that the command is ending by itself. */
export function acknowledgeInterruption(): void {
  if (!isChildProcess || hasAcknowledged) return
  hasAcknowledged = true
  // One Ctrl-C arrives twice: from the terminal, and from the parent, which also deals with a second Ctrl-C.
  for (const signal of interruptions) process.on(signal, () => {})
  writeSync(parentFd, '\n')
}

/** Whether the process no longer ends on a signal, so that it must not wait for what a user's code has left running. */
export function ignoresSignals(): boolean {
  return hasAcknowledged
}
