const keyOrBrace = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]/gs

/**
 * Finds a duplicate key in a JSON text, and returns it in quotes. `JSON.parse` silently keeps the last.
 * @param parsed the value of the text
 */
export function repeatedKey(text: string, parsed: unknown): string | undefined {
  // Every key is followed by a colon, so most texts need no closer look.
  if (colonCount(text) === keyCount(parsed)) return undefined
  const objects: Set<string>[] = []
  for (const [token, quoted, colon] of text.matchAll(keyOrBrace)) {
    if (token === '{') objects.push(new Set())
    else if (token === '}') objects.pop()
    else if (colon !== undefined) {
      const key: string = JSON.parse(quoted as string)
      if (objects.at(-1)?.has(key)) return quoted
      objects.at(-1)?.add(key)
    }
  }
  return undefined
}

function colonCount(text: string): number {
  let count = 0
  for (let at = text.indexOf(':'); at >= 0; at = text.indexOf(':', at + 1)) count++
  return count
}

function keyCount(parsed: unknown): number {
  let count = 0
  const waiting = [parsed]
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (typeof next !== 'object' || next === null) continue
    const values = Object.values(next)
    if (!Array.isArray(next)) count += values.length
    for (const value of values) waiting.push(value)
  }
  return count
}
