import { type ChildProcess, fork } from 'node:child_process'
import type { Socket } from 'node:net'
import type { CommandRequest } from './command-loop.ts'

const program = new URL('../../bundle-under-test/command-loop.js', import.meta.url)
const endMarker = '\0end of the command\0'
const idle: ChildProcess[] = []

/**
 * Runs a command in a process that has run earlier ones, and so has loaded and optimised the code. That is most of the
 * cost of a small command. Commands that run at the same time get different processes.
 */
export async function runInReusedProcess(command: Omit<CommandRequest, 'endMarker'>) {
  const child = idle.pop() ?? startProcess(command.env)
  keepAlive(child, 'ref')
  child.send({ ...command, endMarker } satisfies CommandRequest)
  const [exitCode, stdout, stderr] = await Promise.all([
    exitCodeOf(child),
    outputOf(child.stdout as Socket),
    outputOf(child.stderr as Socket),
  ])
  if (child.exitCode === null && child.signalCode === null) {
    keepAlive(child, 'unref')
    idle.push(child)
  }
  return { exitCode, stdout, stderr }
}

function startProcess(env: NodeJS.ProcessEnv): ChildProcess {
  return fork(program, { env, execArgv: [], stdio: ['ignore', 'pipe', 'pipe', 'ipc'] })
}

/** An idle process must not keep the test's process alive. It exits when the test's process does. */
function keepAlive(child: ChildProcess, method: 'ref' | 'unref'): void {
  for (const handle of [child, child.channel, child.stdout as Socket, child.stderr as Socket])
    handle?.[method]()
}

/** The exit code comes in a message, unless the process ends with the command. */
function exitCodeOf(child: ChildProcess): Promise<number | null> {
  return new Promise((resolve) => {
    const finish = (exitCode: number | null) => {
      child.off('message', finish).off('exit', finish)
      resolve(exitCode)
    }
    child.on('message', finish).on('exit', finish)
  })
}

/** Reads up to the end marker, or to the end of the stream. */
function outputOf(stream: Socket): Promise<string> {
  return new Promise((resolve) => {
    let text = ''
    const finish = () => {
      stream.off('data', add).off('end', finish)
      resolve(text.replace(endMarker, ''))
    }
    const add = (more: string) => {
      text += more
      if (text.endsWith(endMarker)) finish()
    }
    stream.setEncoding('utf8').on('data', add).on('end', finish)
  })
}
