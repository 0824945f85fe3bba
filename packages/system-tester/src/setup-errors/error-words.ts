/** The words in which a report quotes a program's error. They decide no verdict. Hosts load this module too. */

const maxLength = 300
/** `noop.js` is what Node.js calls the importer of a preload. */
const notTheUsers =
  /node_modules|packages[\\/](cli[\\/]bundle|user-code[\\/]src[\\/]loader|system-tester[\\/]src)|noop\.js$/

/** The innermost of the user's files in a stack, with its line: `server.ts:12`. */
export function locationIn(text: string): string | undefined {
  const paths = [
    ...text.matchAll(/^ +at (?:.*? \()?(.+:\d+):\d+/gm),
    // The files that have required a missing module
    ...text.matchAll(/^- (.+)/gm),
    // Node.js puts the location of a syntax error above the error.
    ...text.matchAll(/^(\S.*:\d+)$/gm),
  ].map(([, path = '']) => path)
  const own = paths.find((path) => /^(file:|\/|\w:)/.test(path) && !notTheUsers.test(path))
  return own?.replace(/.*[\\/]/, '')
}

export function oneLine(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim()
  if (line.length <= maxLength) return line
  const sentences = /^.{40,}[.?!](?= )/.exec(line.slice(0, maxLength))?.[0]
  return sentences ?? `${line.slice(0, maxLength)}…`
}
