import { existsSync, realpathSync, statSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { UsageError } from '@quorate/primitives/usage-error'
import type { ProgramBuilds } from '@quorate/user-code/loader/program-builds'
import { buildGo, goSourceAt } from './go/go-build.ts'
import { nodeCommandOf } from './javascript/node-command.ts'
import {
  isExecutable,
  launchOf,
  type NativeCommand,
  type NodeCommand,
  type ScriptLaunch,
  shebangOf,
} from './launch/launch.ts'

/**
 * How to start a node in real time. A script gets its interpreter, and Go source is compiled.
 * Throws a `UsageError` if the program cannot run.
 */
export async function nativeCommandOf(
  command: NodeCommand,
  signal: AbortSignal,
  builds: ProgramBuilds,
): Promise<NativeCommand> {
  const { bin, args } = command
  const launch = launchOf(command)
  switch (launch.kind) {
    case 'javascript':
      return javaScriptCommand(launch, builds)
    case 'python':
      return scriptCommand(launch)
    case 'go-source': {
      const built = await buildGo(goSourceAt(bin), signal)
      if ('error' in built) throw new UsageError(`${bin} could not be compiled: ${built.error}`)
      return { executable: built.path, args }
    }
    case 'wasi':
      throw new UsageError(
        `${bin} is WebAssembly, which runs only in virtual time: for real time, name a native build`,
      )
    case 'other':
      return otherCommand(command)
  }
}

function scriptCommand({ interpreter, options, script, args, env }: ScriptLaunch): NativeCommand {
  return { executable: interpreter, args: [...options, script, ...args], env }
}

/** A Node.js that the user chose by its path may be too old for our loader, so it runs the program as it is. */
function javaScriptCommand(launch: ScriptLaunch, builds: ProgramBuilds): NativeCommand {
  const { interpreter } = launch
  // On Windows, `execPath` may have links and short names, and only the native realpath resolves both.
  const isThisNode =
    existsSync(interpreter) &&
    realpathSync.native(interpreter) === realpathSync.native(process.execPath)
  if (isAbsolute(interpreter) && !isThisNode) return scriptCommand(launch)
  return nodeCommandOf(launch, { builds })
}

function otherCommand({ bin, args }: NodeCommand): NativeCommand {
  if (statSync(bin).isDirectory()) {
    throw new UsageError(`${bin} is a folder with no Go source: name the program itself`)
  }
  if (process.platform === 'win32' && !/\.(exe|com)$/i.test(bin)) {
    throw new UsageError(
      `Windows cannot run ${bin} by itself: name an .exe, a script for Node.js or Python, or its interpreter`,
    )
  }
  if (isExecutable(bin)) return { executable: bin, args }
  const [interpreter, ...options] = shebangOf(bin) ?? []
  if (interpreter === undefined) {
    throw new UsageError(`${bin} is not executable: run chmod +x on it, or name its interpreter`)
  }
  return { executable: interpreter, args: [...options, bin, ...args] }
}
