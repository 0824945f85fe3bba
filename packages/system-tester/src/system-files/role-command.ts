/** Finds the script in the command of a role, which users often copy from a script of their `package.json`. */
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { similarFile } from '@quorate/operating-system/similar-file'
import { completedFile, isFile } from '@quorate/user-code/loader/complete-specifier'
import type { ScriptLaunch } from '../adapters/launch/launch.ts'
import { asNodeCommand, scriptIndexIn } from '../adapters/launch/node-options.ts'

const assignment = /^\w+=/

/**
 * @param folder the folder of the system's file
 * @throws Error that says how to write the command
 */
export function parseRoleCommand(
  command: readonly string[],
  folder: string,
): Pick<ScriptLaunch, 'env' | 'options' | 'script' | 'args'> {
  const shell = command[0] === 'cross-env' ? command.slice(1) : command
  const start = Math.max(
    0,
    shell.findIndex((word) => !assignment.test(word)),
  )
  const env = Object.fromEntries(shell.slice(0, start).map((word) => word.split(/=(.*)/s, 2)))
  const words = argumentsOfNode(shell.slice(start), folder)
  const at = scriptIndexIn(words)
  const options = words.slice(0, at)
  const inspect = options.find((word) => word.startsWith('--inspect'))
  if (inspect) throw new Error(`${inspect} is not supported, since it opens a real socket`)
  const name = words[at] ?? ''
  const script = name === '' ? undefined : scriptNamed(name, folder)
  if (script === undefined)
    throw new Error(
      `there is no script '${name}': ${hintFor(name, at)}${similarFile(resolve(folder, name))}`,
    )
  return { env, options, script, args: words.slice(at + 1) }
}

/** A command may begin with `node`, `tsx` or `ts-node`, unless that is the name of the user's script. */
function argumentsOfNode(words: readonly string[], folder: string): readonly string[] {
  const [first = ''] = words
  if (isFile(resolve(folder, first)) && !first.includes('node_modules')) return words
  const [program, ...rest] = asNodeCommand(words)
  return program === 'node' || program === process.execPath ? rest : words
}

/** Like Node.js, this adds an extension, and follows `main` in the `package.json` of a folder. */
function scriptNamed(name: string, folder: string): string | undefined {
  const path = resolve(folder, name)
  if (isFile(path)) return path
  try {
    return createRequire(path).resolve(path)
  } catch {
    return completedFile(path)
  }
}

function hintFor(script: string, index: number): string {
  if (/^(node|npx|tsx) /.test(script))
    return "give the script and each of its arguments as an item, as in ['./server.ts', port]"
  if (/^(npm|npx|pnpm|yarn|nest|nodemon)( |$)/.test(script))
    return "name the file at which your program begins, as in ['./src/main.ts', port]"
  if (index === 0 && /^[\w-]+$/.test(script))
    return `if it is the command of a package, give its path, as in './node_modules/.bin/${script}'`
  return "its path is relative to the system's file, and an option of Node.js before it is written as --name=value"
}
