/** Tells a program that cannot be loaded or started from one that fails its test. Only the second gets a verdict. */
import type { TestRun } from '@quorate/core/user-systems/index'
import { adviceFor } from '../user-files/load-error.ts'
import { type LastError, lastErrorOf } from './last-error.ts'

/** Errors that no fault can cause, whenever they occur. */
const loadErrors = [
  /^CompileError: /,
  /Cannot find (package|module) '/,
  /\[ERR_(PACKAGE_(PATH_NOT_EXPORTED|IMPORT_NOT_DEFINED)|UNKNOWN_(FILE_EXTENSION|BUILTIN_MODULE)|REQUIRE_(ESM|ASYNC_MODULE)|UNSUPPORTED_DIR_IMPORT)\]/,
  /^SyntaxError: (The requested module|Named export|Cannot use import statement)/,
  /^ReferenceError: (require|module|exports|__dirname|__filename) is not defined/,
  /^(ModuleNotFoundError|ImportError|IndentationError): /,
  /: error while loading shared libraries: /,
]

export interface SetupError {
  readonly message: string
  /** False for a failure at the start, which is a violation if a seed or the first message has caused it. */
  readonly isCertain: boolean
}

/** @param directory the parent of the nodes' working directories */
export function setupErrorOf(run: TestRun, directory: string): SetupError | undefined {
  const { failure } = run
  const node = failure && run.nodes.get(failure.node)
  const what = failure?.text.slice(failure.node.length + 1) ?? ''
  if (!node || !/^(exited|could not start|could not be started)/.test(what)) return undefined
  const error = lastErrorOf(node.log)
  // A file in a node's own directory may be missing because of a fault.
  const isLoadError =
    loadErrors.some((one) => one.test(error.text)) && !error.text.includes(`'${directory}`)
  const isCertain = isLoadError && hasEndedProcess(run, error)
  const isAtStart = !hasBegun(run) && node.starts === 1 && node.peerMessages === 0
  if (!isCertain && !isAtStart) return undefined
  const summary = isLoadError
    ? `could not load its program${causeText(error)}`
    : what.replace(/^exited.*/, (exit) => `${exit} while it was starting${causeText(error)}`)
  const advice = adviceFor(error.text) ?? startAdvice(run, what)
  return { message: `${node.name} ${summary.replace(/\.$/, '')}. ${advice}`, isCertain }
}

/** The time of a test counts from when all its nodes are ready. */
export function hasBegun(run: TestRun): boolean {
  return run.timeline.testMicros > 0
}

/** A program may only log an error, such as that of an optional package, and fail later for another reason. */
function hasEndedProcess(run: TestRun, { text, isUncaught }: LastError): boolean {
  if (/Cannot find (package|module)|\[ERR_|^(Compile|Syntax|Reference)Error/.test(text))
    return isUncaught
  // Other runtimes do not mark an uncaught error. But if it has occurred before, a node has survived it.
  const logs = [...run.nodes.values()].map(({ log }) => log).join('')
  return logs.split(text).length === 2
}

function causeText({ text, location }: LastError): string {
  if (text === '') return ', and printed nothing'
  const hasLocation = location === undefined || /, at \S+:\d+$|imported from/.test(text)
  return `: ${text.replace(/^CompileError: /, '')}${hasLocation ? '' : `, at ${location}`}`
}

function startAdvice({ connections }: TestRun, what: string): string {
  if (what === 'exited with code 0') {
    return connections
      ? 'A server has to keep running: check that the script starts it'
      : 'A node has to keep reading its standard input'
  }
  return 'Check that it starts by itself in an empty working directory. --log-stderr shows all that it prints'
}
