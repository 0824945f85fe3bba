// A process cannot handle a signal while its main thread is in a loop, and V8 aborts it with a long dump if an
// allocation fails. So a command that may run a user's code runs in a child process, and this process deals with both.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import type { Socket } from 'node:net'
import type { Readable } from 'node:stream'
import { stopText } from '@quorate/user-code/watchdog/code-stopped'
import { heapDumpStart } from '@quorate/user-code/watchdog/heap-dump'
import { interruptibleLoops } from '@quorate/user-code/watchdog/v8-flags'
import { exitCodes } from '../exit-codes.ts'
import { childVariable, interruptions, parentFd } from './child-process.ts'

/** A child that has not reacted to a signal after this long is blocked in a system call, and is killed. */
const maxReactionMs = 10_000
/** Under `npm run`, one Ctrl-C arrives twice: from the terminal, and from npm. */
const sameSignalMs = 500
/** The child's own children may keep its standard error open. */
const maxDrainMs = 200

/** @param words the command line. Only a path in it can lead to a user's code, perhaps through a scenario or a trace. */
export function needsChildProcess(words: readonly string[]): boolean {
  // Windows cannot pass a signal on, a debugger would attach to the wrong process, and the child has other descriptors.
  if (process.platform === 'win32' || isDebugged()) return false
  if (words.some((word) => /\/dev\/(fd\/|stderr)|\/proc\/self\//.test(word))) return false
  const parts = words.flatMap((word) => [word, ...word.split(/[=,+]|[\s'"{}]/)])
  return parts.some((part) => existsSync(part))
}

function isDebugged(): boolean {
  return (
    process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined
  )
}

/** Runs this command in a child process, and ends as the child ends. */
export async function runInChildProcess(): Promise<void> {
  const child = spawn(
    process.execPath,
    [...interruptibleLoops, ...process.execArgv, ...process.argv.slice(1)],
    {
      env: { ...process.env, [childVariable]: '1' },
      // V8 writes to descriptor 2, so the command gets the real standard error as descriptor 3.
      stdio: [0, 1, 'pipe', 2, 'pipe'],
    },
  )
  const heldBack = relayUntilDump(child.stderr as Readable)
  const signals = relaySignals(child)
  const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null]
  const dump = await heldBack()
  signals.stop()
  if (signal !== null && dump !== '') {
    process.stderr.write(`quorate: ${stopText({ kind: 'full heap' }, undefined)}\n`)
    process.exitCode = exitCodes.wrongUse
    return
  }
  process.stderr.write(dump)
  if (signal === null) process.exitCode = code ?? exitCodes.internalError
  else process.kill(process.pid, signals.killedFor() ?? signal)
}

/** @returns a function that waits for the end of the stream, and gives the text from the start of a dump */
function relayUntilDump(stream: Readable): () => Promise<string> {
  let dump = ''
  stream.setEncoding('utf8').on('data', (text: string) => {
    const start = dump === '' ? text.search(heapDumpStart) : 0
    process.stderr.write(start === -1 ? text : text.slice(0, start))
    if (start !== -1) dump += text.slice(start)
  })
  const closed = new Promise((resolve) => stream.once('close', resolve))
  return async () => {
    const timer = setTimeout(() => setImmediate(() => stream.destroy()), maxDrainMs)
    await closed
    clearTimeout(timer)
    return dump
  }
}

/** The first signal asks the child to end. A second Ctrl-C or SIGTERM kills it, and so does silence. */
function relaySignals(child: ChildProcess) {
  const channel = (child.stdio[parentFd] as Socket).on('error', () => {})
  let timer: NodeJS.Timeout | undefined
  let killedFor: NodeJS.Signals | undefined
  let hasAnswered = false
  let firstMs = 0
  const kill = (signal: NodeJS.Signals) => {
    killedFor = signal
    child.kill('SIGKILL')
  }
  const relay = (signal: NodeJS.Signals) => {
    if (timer === undefined) {
      firstMs = performance.now()
      child.kill(signal)
      channel.write('\n')
      timer = setTimeout(() => {
        if (hasAnswered) return
        process.stderr.write('quorate: interrupted while your code was blocking the command\n')
        kill(signal)
      }, maxReactionMs)
      // When a terminal closes, both the shell and the kernel send SIGHUP.
    } else if (signal !== 'SIGHUP' && performance.now() - firstMs > sameSignalMs) kill(signal)
  }
  channel.on('data', () => {
    hasAnswered = true
  })
  for (const signal of interruptions) process.on(signal, relay)
  return {
    killedFor: () => killedFor,
    stop(): void {
      for (const signal of interruptions) process.off(signal, relay)
      clearTimeout(timer)
      channel.destroy()
    },
  }
}
