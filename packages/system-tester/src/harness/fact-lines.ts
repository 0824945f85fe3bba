/** A line of standard error with this in it reports a fact. A logger may put anything before it. */
export const factMarker = '[quorate] '

/** A terminal's colour code, or the fields that a logger such as zap appends after a tab. */
const loggerSuffixes = ['\u001b[', '\t{']

/**
 * The fact in a line of a log, without what a logger has put around it.
 * @param before the part of the line before the marker
 * @param after the part after it
 */
export function factIn(before: string, after: string): string {
  let fact = after
  // A structured logger quotes the message, and writes its other fields after it.
  const isQuoted = (before.replaceAll(/\\./g, '').match(/"/g)?.length ?? 0) % 2 === 1
  if (isQuoted) fact = /^(?:[^"\\]|\\[^nr])*/.exec(fact)?.[0] ?? ''
  else if (before.endsWith("'")) fact = /^[^']*/.exec(fact)?.[0] ?? ''
  for (const suffix of loggerSuffixes) fact = fact.split(suffix, 1)[0] as string
  return fact.trim()
}
