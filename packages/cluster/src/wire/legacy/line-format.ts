/**
 * Legacy, and frozen: the encoding of the line protocol. It stays for compatibility and gets no new
 * features. A line is words with one space between them, ended by a line feed. In a word, a percent sign,
 * a space and control characters are written as in a URL (`%20`); all else stands for itself, so that the
 * protocol can be typed by hand. The empty text is an empty word.
 */

/** The maximum length of a line: enough for the store's longest value, even if every byte is escaped. */
export const maxLineBytes = 4 << 20

/** A malformed line or word. The message explains the correct format. */
export class LineError extends Error {
  override readonly name = 'LineError'
}

const hexDigits = '0123456789ABCDEF'

/**
 * Percent-encodes a word. It loops over bytes, because `replaceAll` with a callback is many times slower
 * on long text with many spaces.
 */
export function escapeWord(text: string): string {
  if (!/[% \p{Cc}]/u.test(text)) return text
  const bytes = Buffer.from(text)
  const word = Buffer.allocUnsafe(3 * bytes.length)
  let length = 0
  for (let index = 0; index < bytes.length; index += 1) {
    const byte = bytes[index] as number
    if (needsEscape(bytes, index)) {
      word[length++] = 0x25
      word[length++] = hexDigits.charCodeAt(byte >> 4)
      word[length++] = hexDigits.charCodeAt(byte & 15)
    } else word[length++] = byte
  }
  return word.toString('utf8', 0, length)
}

function needsEscape(bytes: Buffer, index: number): boolean {
  const byte = bytes[index] as number
  if (byte < 0x80) return byte <= 0x20 || byte === 0x25 || byte === 0x7f
  // The control characters U+0080 to U+009F are C2 80 to C2 9F.
  return byte === 0xc2
    ? (bytes[index + 1] as number) < 0xa0
    : byte < 0xa0 && bytes[index - 1] === 0xc2
}

/** @throws LineError if a percent sign does not begin a valid escape, as in a URL */
export function unescapeWord(word: string): string {
  if (!word.includes('%')) return word
  try {
    return decodeURIComponent(word)
  } catch {
    throw new LineError(`'${word}' has a % that begins no escape: write %25 for a percent sign`)
  }
}

export function formatLine(words: readonly string[]): string {
  return `${words.map(escapeWord).join(' ')}\n`
}

/** A response that ends in a human-readable message, which is not escaped. */
export function formatSentence(kind: 'error' | 'unknown', sentence: string): string {
  return `${kind} ${sentence.replaceAll(/\p{Cc}/gu, ' ')}\n`
}

/** Splits a stream of bytes into lines, without the line feed and a carriage return before it. */
export class LineDecoder {
  readonly #maxBytes: number
  #parts: Buffer[] = []
  #partBytes = 0

  constructor(maxBytes: number = maxLineBytes) {
    this.#maxBytes = maxBytes
  }

  /** @throws LineError if a line is too long or not UTF-8; nothing more can be read then */
  feed(chunk: Buffer): string[] {
    const lines: string[] = []
    let start = 0
    for (;;) {
      const end = chunk.indexOf(0x0a, start)
      if (end === -1) break
      lines.push(this.#line(chunk.subarray(start, end)))
      start = end + 1
    }
    if (start < chunk.length) {
      this.#partBytes += chunk.length - start
      this.#checkLength(this.#partBytes)
      this.#parts.push(chunk.subarray(start))
      // If bytes arrive one by one, separate buffers would take a hundred times their memory.
      if (this.#parts.length > 64) this.#parts = [Buffer.concat(this.#parts)]
    }
    return lines
  }

  #line(end: Buffer): string {
    const bytes = this.#parts.length === 0 ? end : Buffer.concat([...this.#parts, end])
    this.#parts = []
    this.#partBytes = 0
    this.#checkLength(bytes.length)
    const text = decodeUtf8(bytes)
    return text.endsWith('\r') ? text.slice(0, -1) : text
  }

  #checkLength(bytes: number): void {
    if (bytes > this.#maxBytes) {
      throw new LineError(`a line of more than ${this.#maxBytes} bytes`)
    }
  }
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

function decodeUtf8(bytes: Buffer): string {
  try {
    return decoder.decode(bytes)
  } catch {
    throw new LineError('a line that is not UTF-8')
  }
}
