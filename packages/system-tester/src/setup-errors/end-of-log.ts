import { lastLines } from '../results/log-excerpt.ts'
import { locationIn, oneLine } from './error-words.ts'

const maxLines = 200
/** A logger may put a time before the name. */
const errorName = /(?<=^|^\S.*\s)[\w.]*(Error|Exception)( \[\w+\])?: .*/
/** What may follow a message: a stack, an error's members, a rule, or the version of Node.js. */
const trailer = /^(\s+at |[\s}]*$|[=-]+$|Require stack:$|- |Node\.js v)/

/** The last message of a log, to quote for a process that has reported no error. It is empty if the log is. */
export function endOfLog(log: string): { text: string; location: string | undefined } {
  const lines = lastLines(log, maxLines)
  const start = lines.findLastIndex((line) => errorName.test(line))
  const end = lines.findIndex(
    (line, index) => index > start && /^\s+at |^Require stack:/.test(line),
  )
  const endsWithError =
    start >= 0 &&
    end >= 0 &&
    lines.slice(end).every((line) => /^\s/.test(line) || trailer.test(line))
  if (!endsWithError) {
    const text = oneLine(lines.findLast((line) => !trailer.test(line)) ?? '')
    return { text, location: pythonLocationIn(lines) }
  }
  const [first = '', ...more] = lines.slice(start, end)
  // Node.js prints the location of a syntax error a few lines above the error.
  const around = [...lines.slice(end), ...lines.slice(0, start).slice(-4)]
  const text = oneLine([errorName.exec(first)?.[0], ...more].join(' '))
  return { text, location: locationIn(around.join('\n')) }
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
