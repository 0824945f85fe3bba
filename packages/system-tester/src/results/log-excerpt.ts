import { shortened } from '@quorate/primitives/shortened-text'
import { withoutColours } from '../harness/colours.ts'

const lastLogLines = 12

/** Node.js's own stack frames, and those of the adapter, would push the cause of a crash out of a short excerpt. */
function withoutRuntimeFrames(log: string): string {
  return log
    .slice(-50_000)
    .replace(
      /^ +at .*(\bnode:|packages[\\/](cli[\\/]bundle|user-code[\\/]src[\\/]loader|system-tester[\\/]src)).*\n/gm,
      '',
    )
}

export function lastLines(log: string, max = lastLogLines): string[] {
  return log.trim() === ''
    ? []
    : withoutColours(log.slice(-500 * max))
        .trimEnd()
        .split('\n')
        .slice(-max)
}

const maxLogColumns = 300
/** Node.js prints an uncaught error with all its fields, which can push the message out of an excerpt. */
const maxErrorLines = 200

/**
 * The end of a node's log under a heading, as lines.
 * @param isSystem whether the log also has the standard output, on which Maelstrom's nodes send their messages
 */
export function logExcerpt(name: string, log: string, isSystem: boolean): string[] {
  const lines = lastLines(withoutRuntimeFrames(log))
  if (lines.length === 0) return [`${name} wrote nothing${isSystem ? '' : ' to standard error'}.`]
  const error = errorIn(log, maxErrorLines)
  const cutOff = error === undefined || errorIn(log) === error ? [] : [error, '…']
  return [
    `The end of ${name}’s ${isSystem ? 'output' : 'standard error'}:`,
    ...[...cutOff, ...lines].map((line) => `│ ${shortened(line, maxLogColumns)}`),
  ]
}

/** The uncaught error with which a log ends, as Node.js and Python print it. Only its stack may follow it. */
export function errorIn(log: string, maxLines = lastLogLines): string | undefined {
  const last = lastLines(withoutRuntimeFrames(log), maxLines).findLast(
    (line) => !/^(\s|}$|Node\.js v|$)/.test(line),
  )
  return last && /^[\w.]*(Error|Exception)\b.*: /.test(last)
    ? last.slice(0, maxLogColumns)
    : undefined
}
