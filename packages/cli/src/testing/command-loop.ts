// The program of a process that runs one `quorate` command after another: see `reused-process.ts`. It is an entry point
// of the tests' bundle, so that it shares its modules with the command.

import { on, once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { jobCode } from '@quorate/user-code/job-code'
import { hasLoadedUserCode } from '@quorate/user-code/loader/import-file'

export interface CommandRequest {
  readonly args: readonly string[]
  readonly env: NodeJS.ProcessEnv
  readonly folder: string
  /** Written to stdout and stderr after the command's own output. */
  readonly endMarker: string
}

const main = new URL('main.js', import.meta.url)
const { stackTraceLimit } = Error
let count = 0

/** Runs a command, and sends its exit code to the parent process. */
async function run({ args, env, folder, endMarker }: CommandRequest): Promise<void> {
  process.chdir(folder)
  process.argv = [process.execPath, fileURLToPath(main), ...args]
  for (const name of Object.keys(process.env)) delete process.env[name]
  Object.assign(process.env, env)

  process.channel?.unref()
  // The query makes `main.js` run again. The modules that it imports are loaded only once.
  await import(`${main.href}?${++count}`)
  // As in a process of its own, the command has ended only when nothing keeps the event loop alive.
  await once(process, 'beforeExit')
  // A user's file cannot be unloaded, and a later command must not find what it has registered.
  if (hasLoadedUserCode() || jobCode().protocols.size > 0) process.exit()
  process.channel?.ref()

  const exitCode = Number(process.exitCode ?? 0)
  undoCommand()
  process.stdout.write(endMarker)
  process.stderr.write(endMarker)
  process.send?.(exitCode)
}

/** Undoes what a command does to its process. */
function undoCommand(): void {
  process.exitCode = undefined
  process.removeAllListeners('uncaughtException')
  for (const stream of [process.stdout, process.stderr]) {
    Reflect.deleteProperty(stream, 'write')
    stream.removeAllListeners('error')
  }
  Error.stackTraceLimit = stackTraceLimit
}

for await (const [request] of on(process, 'message', { close: ['disconnect'] })) await run(request)
