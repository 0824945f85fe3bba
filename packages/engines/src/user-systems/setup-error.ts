/** Tells a program that cannot be loaded or started from one that fails its test. Only the second gets a verdict. */
import type { NodeUnderTest, TestRun } from '@quorate/core/user-systems/index'
import {
  errorIn,
  lastLines,
  withoutRuntimeFrames,
} from '@quorate/core/user-systems/results/log-excerpt'
import { adviceFor } from '../user-files/load-error.ts'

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

/** In real time, these show that a program failed while it was loaded, since it gets its first message at once. */
const failureWhileLoading =
  /^ +at .*\b(ModuleJob\.run|Module\._compile|compileSourceTextModule|wrapSafe)\b|^SyntaxError: |: bad option: /m

export interface SetupError {
  readonly message: string
  /** False if the program may have a bug that only some seeds show. */
  readonly isCertain: boolean
}

/** @param directory the parent of the nodes' working directories */
export function setupErrorOf(run: TestRun, directory: string): SetupError | undefined {
  const { failure } = run
  const node = failure && run.nodes.get(failure.node)
  const what = failure?.text.slice(failure.node.length + 1) ?? ''
  if (!node || !/^(exited|could not start|could not be started)/.test(what)) return undefined
  const error = causeIn(node.log)
  // A file in a node's own directory may be missing because of a fault.
  const isLoadError = loadErrors.some((one) => one.test(error)) && !error.includes(`'${directory}`)
  if (!isLoadError && !failedToStart(run, node, what)) return undefined
  const advice = adviceFor(error) ?? startAdvice(run, what)
  const cause = what.startsWith('could not') && !isLoadError ? '' : causeText(node.log, error)
  const summary = isLoadError
    ? 'could not load its program'
    : what.replace(/^exited.*/, '$& while it was starting')
  return {
    message: `${node.name} ${summary}${cause}`.replace(/\.?$/, `. ${advice}`),
    isCertain: isLoadError || run.realTime !== undefined,
  }
}

/** The time of a test counts from when all its nodes are ready. */
export function hasBegun(run: TestRun): boolean {
  return run.timeline.testMicros > 0
}

/** Whether the node failed before the test had done anything to it. */
function failedToStart(run: TestRun, node: NodeUnderTest, what: string): boolean {
  if (hasBegun(run) || node.starts > 1 || node.peerMessages > 0) return false
  if (run.connections) return true
  if (run.realTime) return /code 12[67]$/.test(what) || failureWhileLoading.test(node.log)
  return node.step === undefined
}

/** The error with which a log ends, or else its last line. */
function causeIn(log: string): string {
  // Node.js puts an error without a stack in brackets.
  const lines = lastLines(withoutRuntimeFrames(log), 40).map((line) =>
    line.replace(/^\[(\w*Error: .*)\]$/, '$1'),
  )
  const text = lines.join('\n')
  const isError = (line: string) => /^[\w.]*(Error|Exception)\b.*: /.test(line)
  // After an uncaught error, Node.js prints the rest of its message, its members, and its own version.
  const isUncaught = /^Require stack:|^Node\.js v/m.test(text)
  const last = lines.findLast((line) => !/^(\s|}$|$)/.test(line))
  return errorIn(text) ?? (isUncaught ? lines.findLast(isError) : undefined) ?? last ?? ''
}

function causeText(log: string, error: string): string {
  if (error === '') return ', and printed nothing'
  const hasLocation = /, at \S+:\d+$|imported from/.test(error)
  const location = hasLocation ? undefined : locationOf(error, withoutRuntimeFrames(log))
  return `: ${error.replace(/^CompileError: /, '')}${location ? `, at ${location}` : ''}`
}

/** The name of the user's file in which an error arose, with the line if the log has it. */
function locationOf(error: string, log: string): string | undefined {
  const after = log.slice(log.lastIndexOf(error))
  const paths = [
    ...after.matchAll(/^ +at (?:.*? \()?(.+:\d+):\d+/gm),
    ...after.matchAll(/^Require stack:\n- (.+)/gm),
    // Node.js prints the location of a syntax error above the error.
    ...log.matchAll(/^((?:file:|\/|\w:).+:\d+)$/gm),
  ].map(([, path = '']) => path)
  return paths.find((path) => !path.includes('node_modules'))?.replace(/.*[\\/]/, '')
}

function startAdvice({ connections }: TestRun, what: string): string {
  if (what === 'exited with code 0') {
    return connections
      ? 'A server has to keep running: check that the script starts it'
      : 'A node has to keep reading its standard input'
  }
  return 'Check that it starts by itself in an empty working directory. --log-stderr shows all that it prints'
}
