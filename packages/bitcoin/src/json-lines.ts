import { existsSync, readFileSync, truncateSync } from 'node:fs'

const newline = 0x0a
/** Each record of the node's logs begins with one of these keys. JSON escapes their quotes inside a string. */
const recordStart = /(?=\{"(?:wallet|hex|removed)":)/

/**
 * Reads an append-only file with one JSON value per line, and cuts off a torn write of a killed process.
 * @param decode may throw, if a value makes no sense
 * @throws RangeError with the line that is damaged
 */
export function readJsonLines<Line, Item>(path: string, decode: (line: Line) => Item): Item[] {
  const bytes = existsSync(path) ? readFileSync(path) : Buffer.alloc(0)
  const length = bytes.lastIndexOf(newline) + 1
  if (length < bytes.length) truncateSync(path, length)
  const items: Item[] = []
  for (let start = 0, number = 1; start < length; number += 1) {
    const end = bytes.indexOf(newline, start)
    try {
      for (const record of recordsIn(bytes.toString('utf8', start, end)))
        items.push(decode(record as Line))
    } catch {
      throw new RangeError(
        `line ${number} of ${path} is damaged: copy the file, and then delete that line`,
      )
    }
    start = end + 1
  }
  return items
}

/**
 * Releases up to 0.8 went on writing after a write had failed, so torn records may precede the last record of a line.
 * Their callers got an error. A record that lacks only its newline counts, since later records may depend on it.
 * @throws SyntaxError if the line has any other damage
 */
function recordsIn(line: string): unknown[] {
  const parts = line.split(recordStart)
  const last = JSON.parse(parts.pop() as string)
  return [...parts.flatMap(wholeRecordAtStart), last]
}

/** The text may go on with a record that was torn before its first key. */
function wholeRecordAtStart(text: string): unknown[] {
  // A torn write has no control characters, but a block that the disk has zeroed does.
  if (!text.startsWith('{') || text.includes('\0')) throw new SyntaxError('no torn record')
  try {
    return [JSON.parse(text.slice(0, text.lastIndexOf('}') + 1))]
  } catch {
    return []
  }
}
