import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
} from 'node:fs'
import { basename, delimiter, extname, join, resolve } from 'node:path'
import { UsageError } from '@quorate/primitives/usage-error'
import { isSourceCode } from '@quorate/user-code/loader/file-kinds'
import { asNodeCommand, nodeOptionWithValue } from './node-options.ts'

/** The user's `--bin`, as an absolute path, with its arguments and the parent of the nodes' working directories. */
export interface NodeCommand {
  readonly bin: string
  readonly args: readonly string[]
  readonly directory: string
}

/** A process to start. */
export interface NativeCommand {
  /** A path, or a name to look up on the `PATH`. */
  readonly executable: string
  readonly args: readonly string[]
  /** Variables in addition to those of this process. */
  readonly env?: Readonly<Record<string, string | undefined>>
  /** Present if it must run as another user. */
  readonly user?: { readonly uid: number; readonly gid: number } | undefined
  /** An open file that it gets as its descriptor 4. */
  readonly inheritedDescriptor?: number
}

/** What a command starts. */
export type Launch = ScriptLaunch | { readonly kind: 'go-source' | 'wasi' | 'other' }

export interface ScriptLaunch {
  readonly kind: 'javascript' | 'python'
  /** A path, or a name to look up on the `PATH`. */
  readonly interpreter: string
  /** The interpreter's own options. After Python's `-m`, `script` is the name of a module. */
  readonly options: readonly string[]
  readonly script: string
  readonly args: readonly string[]
  /** The folder from which the files in the options are resolved. */
  readonly folder: string
  /** Variables that a shebang sets with `env`. */
  readonly env: Readonly<Record<string, string>>
}

/** The options of each interpreter that take the next word as their value. */
const optionsWithValue = {
  javascript: nodeOptionWithValue,
  python: /^(-W|-X|--check-hash-based-pycs)$/,
}
/** Options that give the program as text, or that make Python ignore `PYTHONHASHSEED`. */
const unsupportedOptions = {
  javascript: /^(-|-e|-p|--eval|--print|--run|--watch)(=|$)/,
  python: /^-$|^-[a-zA-Z]*[cEI]/,
}

/** Tells the language from the name of the interpreter, the shebang or the extension, in that order. */
export function launchOf({ bin, args }: NodeCommand): Launch {
  if (statSync(bin, { throwIfNoEntry: false })?.isDirectory())
    return { kind: hasGoFiles(bin) ? 'go-source' : 'other' }
  const extension = extname(bin)
  if (extension === '.go') return { kind: 'go-source' }
  // The user's own program may also be called `node`, but then no script follows it.
  const asInterpreter = scriptLaunch([bin, ...args], {})
  if (asInterpreter.kind !== 'other') return asInterpreter
  if (!existsSync(bin))
    throw new UsageError(`--bin ${bin} needs a script that exists, as in --bin ${bin} -- node.ts`)
  const head = headOf(bin)
  if (head.startsWith('\0asm')) return { kind: 'wasi' }
  if (head.startsWith('#!')) {
    const { words, env } = parseShebang(head)
    return scriptLaunch([...words, bin, ...args], env)
  }
  if (isSourceCode(bin)) return scriptLaunch([process.execPath, bin, ...args], {})
  if (extension === '.py') return scriptLaunch(['python3', bin, ...args], {})
  return { kind: 'other' }
}

/** The interpreter that a script's first line names, with its options. */
export function shebangOf(path: string): string[] | undefined {
  const head = statSync(path).isFile() ? headOf(path) : ''
  return head.startsWith('#!') ? wordsOf(head) : undefined
}

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}

function hasGoFiles(folder: string): boolean {
  return readdirSync(folder).some((name) => name.endsWith('.go'))
}

function languageOf(interpreter: string): ScriptLaunch['kind'] | undefined {
  const name = basename(interpreter, '.exe')
  if (/^node(js)?\d*$/.test(name)) return 'javascript'
  return /^(python|pypy)[\d.]*$/.test(name) ? 'python' : undefined
}

/**
 * On Windows, a shebang's path does not exist, and `python3` is at best a link to the store. Python's own
 * installers provide `py` or `python`.
 */
function onWindows(kind: ScriptLaunch['kind'], named: string): string {
  if (/^[a-z]:/i.test(named)) return named
  if (kind === 'javascript') return process.execPath
  const folders = (process.env.PATH ?? '')
    .split(delimiter)
    .filter((path) => !/WindowsApps/i.test(path))
  const paths = ['python.exe', 'py.exe'].flatMap((name) => folders.map((path) => join(path, name)))
  return paths.find(existsSync) ?? 'python'
}

function scriptLaunch(command: string[], env: ScriptLaunch['env']): Launch {
  const [named = '', ...words] = asNodeCommand(command)
  const kind = named === process.execPath ? 'javascript' : languageOf(named)
  if (kind === undefined) return { kind: 'other' }
  const interpreter = process.platform === 'win32' ? onWindows(kind, named) : named
  let index = 0
  for (; words[index]?.startsWith('-') && words[index - 1] !== '-m'; index++) {
    if (unsupportedOptions[kind].test(words[index]!)) return { kind: 'other' }
    if (optionsWithValue[kind].test(words[index]!)) index++
  }
  const [name, ...args] = words.slice(index)
  if (name === undefined) return { kind: 'other' }
  const options = words.slice(0, index)
  const launch = { kind, interpreter, options, args, folder: process.cwd(), env }
  if (options.at(-1) === '-m') return { ...launch, script: name }
  if (!existsSync(name)) return { kind: 'other' }
  // Nodes run in a directory of their own, but the user named the script from the current one.
  return { ...launch, script: resolve(name) }
}

function parseShebang(head: string): { words: string[]; env: ScriptLaunch['env'] } {
  const words = wordsOf(head)
  if (basename(words[0] ?? '') !== 'env') return { words, env: {} }
  const rest = words.slice(1).map((word, index) => (index === 0 ? word.replace(/^-S/, '') : word))
  const start = rest.findIndex((word) => word !== '' && !/^\w+=/.test(word))
  const assignments = rest.slice(0, start).filter((word) => word !== '')
  const env = Object.fromEntries(assignments.map((word) => word.split(/=(.*)/s, 2)))
  return { words: rest.slice(start), env }
}

function wordsOf(head: string): string[] {
  return head.slice('#!'.length).split('\n', 1)[0]!.trim().split(/\s+/)
}

function headOf(path: string): string {
  const buffer = Buffer.alloc(512)
  const file = openSync(path, 'r')
  try {
    return buffer.toString('utf8', 0, readSync(file, buffer))
  } finally {
    closeSync(file)
  }
}
