const lineEnd = 0x0a

/** A line is longer than anybody needs. */
export class LineTooLong extends Error {
  override readonly name = 'LineTooLong'
}

/**
 * The lines that come in these pieces, without their ends. What follows the last end is no line yet.
 * @throws LineTooLong once a line has more than `maxBytes`, whether it ends or not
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
