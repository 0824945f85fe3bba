import { withoutColours } from '../harness/colours.ts'
import { excerptOf } from '../harness/message.ts'

/** An exception in a node's log, whether or not it ended the node. */
export interface LoggedException {
  readonly node: string
  readonly text: string
  readonly count: number
}

/** The first group of each is the message. */
const patterns = [
  // Python
  /^Traceback \(most recent call last\):\r?\n(?:[ \t].*\n)*(\S.*)/gm,
  // JavaScript and Java
  /^(?:Exception in thread "[^"\n]*" )?([\w.$]*(?:Error|Exception)\b.*)\r?\n[ \t]+at /gm,
  // JavaScript, after a logger's prefix in brackets, or before the files that have required a missing module
  /^\[.{0,200}?\] (\w*(?:Error|Exception)(?: \[\w+\])?: .*)\r?\n(?:[ \t]+at |Require stack:)/gm,
  /^(Error: .*)\r?\nRequire stack:/gm,
  // Go
  /^(panic: .*)/gm,
  // Rust
  /^thread '[^'\n]*'[ (\d)]* (panicked at .*\n.*)/gm,
]

export function exceptionsIn(node: string, log: string): LoggedException[] {
  const counts = new Map<string, number>()
  const plain = withoutColours(log)
  for (const pattern of patterns) {
    for (const [, message = ''] of plain.matchAll(pattern)) {
      const text = excerptOf(message.replace(/\s+/g, ' ').trim())
      counts.set(text, (counts.get(text) ?? 0) + 1)
    }
  }
  return [...counts].map(([text, count]) => ({ node, text, count }))
}
