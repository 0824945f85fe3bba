/** Reads from a node's log why its process has ended. */
import { lastLines } from '@quorate/core/user-systems/results/log-excerpt'

export interface LastError {
  /** On one line. It is the log's last line if the log does not end with an error, and empty if the log is. */
  readonly text: string
  /** The name of the user's file in which the error arose, with the line if the log has it. */
  readonly location: string | undefined
  /** Whether Node.js has printed it, and has ended the process for it. */
  readonly isUncaught: boolean
  /** Whether it is about the syntax of a program's file, and not about that of its data. */
  readonly isOfSource: boolean
  /** For a missing module: the path from which it was required. */
  readonly requiredFrom?: string | undefined
}

const maxLines = 200
const maxLength = 300

/** A logger may put a time before the name, and Node.js puts an error without a stack in brackets. */
const errorName = /(?<=^|^\S.*\s|^\[)[\w.]*(Error|Exception)( \[\w+\])?: .*/
const endOfMessage = /^\s+at |^Require stack:$|^Node\.js v/
const networkError = /\b(?:connect|getaddrinfo) E[A-Z]+ \S+/
/** The functions in which Node.js parses a module. */
const compilingFrame =
  /^ +at (compileSourceTextModule|wrapSafe|internalCompileFunction|loadESMFromCJS|ModuleLoader\.moduleStrategy) /
/** After a message, Node.js prints the stack, the error's members, and the files that have required a missing module. */
const detail = /^(\s|[}\]]$|$|Require stack:$|- |Emitted 'error' event |Node\.js v)/

export function lastErrorOf(log: string): LastError {
  const lines = lastLines(log, maxLines)
  const isUncaught = lines.at(-1)?.startsWith('Node.js v') ?? false
  const start = lines.findLastIndex((line) => errorName.test(line))
  const end = lines.findIndex((line, index) => index > start && endOfMessage.test(line))
  const rest = lines.slice(end)
  if (start < 0 || end < 0 || !rest.every((line) => detail.test(line))) {
    const index = lines.findLastIndex((line) => !detail.test(line))
    const last = lines[index] ?? ''
    // A table of settings may end with a rule.
    const text = /^[=-]+$/.test(last) ? (lines[index - 1] ?? '') : last
    return {
      text: shortened(text),
      location: pythonLocationIn(lines),
      isUncaught,
      isOfSource: isOfPythonSource(lines),
    }
  }
  const [first = '', ...more] = lines.slice(start, end)
  // The members of an error without a stack follow its brackets.
  const [, bracketed] = /^\[(.*)\]( \{)?$/.exec(first) ?? []
  const own = [errorName.exec(bracketed ?? first)?.[0], ...(bracketed ? [] : more)].join(' ')
  const message = withCause(own, lines.slice(start))
  return {
    text: shortened(message),
    location: locationIn(lines.slice(0, start), rest),
    isUncaught,
    isOfSource: message.startsWith('SyntaxError') && compilingFrame.test(rest[0] ?? ''),
    requiredFrom: rest[0] === 'Require stack:' ? rest[1]?.slice('- '.length) : undefined,
  }
}

/** `fetch` names the address only in the cause of its error. */
function withCause(text: string, after: readonly string[]): string {
  const [cause] = networkError.test(text) ? [] : (networkError.exec(after.join('\n')) ?? [])
  return cause ? `${text.trimEnd()}: ${cause}` : text
}

/** Python names no function in the frame of a file that it could not compile. */
function isOfPythonSource(lines: readonly string[]): boolean {
  const frame = lines.findLast((line) => /^ +File "/.test(line)) ?? ''
  return /^(Syntax|Tab)Error: /.test(lines.at(-1) ?? '') && /\.py", line \d+$/.test(frame)
}

function shortened(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim()
  if (line.length <= maxLength) return line
  const sentences = /^.{40,}[.?!](?= )/.exec(line.slice(0, maxLength))?.[0]
  return sentences ?? `${line.slice(0, maxLength)}…`
}

function locationIn(before: readonly string[], after: readonly string[]): string | undefined {
  const captured = (lines: readonly string[], pattern: RegExp) =>
    lines.flatMap((line) => pattern.exec(line)?.[1] ?? [])
  const paths = [
    ...captured(after, /^ +at (?:.*? \()?(.+:\d+):\d+/),
    ...captured(after, /^- (.+)/),
    // Node.js prints the location of a syntax error above the error.
    ...captured(before, /^(\S.*:\d+)$/).slice(-1),
  ]
  // `noop.js` is what Node.js calls the importer of a preload.
  const others = /node_modules|packages[\\/](cli[\\/]bundle|engines[\\/]src)|noop\.js$/
  const own = paths.find((path) => /^(file:|\/|\w:)/.test(path) && !others.test(path))
  return own?.replace(/.*[\\/]/, '')
}

function pythonLocationIn(lines: readonly string[]): string | undefined {
  const frames = lines
    .slice(-12)
    .map((line) => /^ +File "(?!<|.*[\\/]lib[\\/]python).*?([^"\\/]+)", line (\d+)/.exec(line))
  return frames
    .findLast((frame) => frame !== null)
    ?.slice(1)
    .join(':')
}
