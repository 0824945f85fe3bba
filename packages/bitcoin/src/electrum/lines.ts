const lineEnd = 0x0a

/** A line exceeds the length limit. */
export class LineTooLong extends Error {
  override readonly name = 'LineTooLong'
}

/**
 * Splits a stream into lines, without their line endings. An unterminated last line is dropped.
 * @throws LineTooLong as soon as a line exceeds `maxBytes`
 */
export async function* linesOf(
  pieces: AsyncIterable<Uint8Array>,
  maxBytes: number,
): AsyncGenerator<string> {
  let begun: Uint8Array[] = []
  let bytes = 0
  for await (const piece of pieces) {
    let start = 0
    for (;;) {
      const end = piece.indexOf(lineEnd, start)
      const part = piece.subarray(start, end < 0 ? piece.length : end)
      bytes += part.length
      if (bytes > maxBytes) throw new LineTooLong(`a line has more than ${maxBytes} bytes`)
      begun.push(part)
      if (end < 0) break
      yield Buffer.concat(begun).toString('utf8')
      begun = []
      bytes = 0
      start = end + 1
    }
  }
}
