import { HeaderDecoder, HpackError } from '@quorate/primitives/http2/header-decoder'
import type { HeaderField } from '@quorate/primitives/http2/hpack-tables'
import type { Fields } from './exchange.ts'
import { ConnectionError } from './frames.ts'

// HPACK header compression (RFC 7541).

/** The size limit for the headers of one request, both compressed and decompressed. */
export const maxHeaderBytes = 32_768

/** Decodes the headers of a client's requests, within the limits of this server. */
export class RequestDecoder {
  readonly #decoder = new HeaderDecoder({ maxTableBytes: 4_096, maxHeaderBytes })

  /**
   * A repeated block returns the identical array.
   * @throws ConnectionError
   */
  decode(block: Buffer): readonly HeaderField[] {
    try {
      return this.#decoder.decode(block)
    } catch (error) {
      if (!(error instanceof HpackError)) throw error
      throw new ConnectionError(
        error.kind === 'tooLong' ? 'excessiveLoad' : 'compression',
        error.message,
      )
    }
  }
}

const encoded = new WeakMap<Fields, Buffer>()

/**
 * Encodes headers as literals, since responses have few. Each block first sets the dynamic table size to
 * 0, which is valid for any size that the client has set.
 */
export function encodeFields(fields: Fields): Buffer {
  const known = encoded.get(fields)
  if (known) return known
  const literals = [...fields].map(([name, value]) => `\0${withLength(name)}${withLength(value)}`)
  const block = Buffer.from(`\x20${literals.join('')}`, 'latin1')
  encoded.set(fields, block)
  return block
}

function withLength(text: string): string {
  if (text.length < 0x7f) return String.fromCharCode(text.length) + text
  let length = '\x7f'
  let rest = text.length - 0x7f
  for (; rest >= 0x80; rest >>= 7) length += String.fromCharCode(0x80 | (rest & 0x7f))
  return length + String.fromCharCode(rest) + text
}
