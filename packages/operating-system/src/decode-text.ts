/**
 * Turns the bytes of a user's file into text. The file is UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell
 * writes it. Any other file is refused, because a guess could change a value or a password. The lab calls `decodeText`
 * too, so this file must import nothing from Node.js.
 */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'

/**
 * The first chunk must hold the whole byte order mark, or the whole first character. If that character is split, the
 * decoder of Node.js 26 takes a U+FEFF after it for the mark, and drops it.
 */
const minHeadBytes = 4

/** The bytes are not text in a supported encoding. The message names the file. */
export class EncodingError extends RangeError {
  override readonly name = 'EncodingError'

  constructor(file: string) {
    super(`${file} is not UTF-8 text: save it as UTF-8`)
  }
}

/**
 * The text of a whole file, without its byte order mark.
 * @param file names the file in the error
 * @throws EncodingError
 */
export function decodeText(bytes: Uint8Array, file: string): string {
  return decoderFor(bytes, file)(bytes, { stream: false })
}

/** Like {@link decodeText}, for a file that arrives in chunks. A chunk may end inside a character or inside the mark. */
export async function* decodeTextStream(
  chunks: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<string> {
  let head: Uint8Array = new Uint8Array()
  let decode: Decode | undefined
  for await (const chunk of chunks) {
    if (decode) yield decode(chunk, { stream: true })
    else {
      head = Buffer.concat([head, chunk])
      if (head.length < minHeadBytes) continue
      decode = decoderFor(head, file)
      yield decode(head, { stream: true })
    }
  }
  yield decode ? decode(new Uint8Array(), { stream: false }) : decodeText(head, file)
}

type Decode = (bytes: Uint8Array, options: { stream: boolean }) => string

function decoderFor(head: Uint8Array, file: string): Decode {
  const decoder = new TextDecoder(getBOMEncoding(head) ?? 'utf-8', { fatal: true })
  return (bytes, options) => {
    let text: string
    try {
      text = decoder.decode(bytes, options)
    } catch {
      throw new EncodingError(file)
    }
    // Text has no NUL. UTF-32, and UTF-16 without a mark, can decode without an error, but then they are full of NULs.
    if (text.includes('\0')) throw new EncodingError(file)
    return text
  }
}
