import { Readable } from 'node:stream'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodeText, decodeTextStream } from './decode-text.ts'

const refusal = 'notes.txt is not UTF-8 text: save it as UTF-8'

const encoders = {
  'UTF-8': (text: string) => Buffer.from(text),
  'UTF-8 with a mark': (text: string) => Buffer.from(`\ufeff${text}`),
  'UTF-16LE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
}

const anyCharacter = fc.oneof(
  fc.string({ unit: 'binary', minLength: 1, maxLength: 1 }).filter((one) => one !== '\0'),
  fc.constantFrom('a', '\n', 'é', '€', '😀', '\ufeff', '\ufffd'),
)
/** At the start of a file, U+FEFF is the byte order mark. */
const anyText = fc.string({ unit: anyCharacter }).filter((text) => !text.startsWith('\ufeff'))
const anyChunkLengths = fc.array(fc.nat(5), { maxLength: 30, size: 'max' })

/** Decodes chunks of these lengths, and then the remaining bytes. */
async function streamed(bytes: Buffer, lengths: readonly number[]): Promise<string> {
  let end = 0
  const chunks = [...lengths, bytes.length].map((length) => {
    end += length
    return bytes.subarray(end - length, end)
  })
  let text = ''
  for await (const piece of decodeTextStream(Readable.from(chunks), 'notes.txt')) text += piece
  return text
}

async function expectRefusal(bytes: Buffer, lengths: readonly number[]): Promise<void> {
  expect(() => decodeText(bytes, 'notes.txt')).toThrow(refusal)
  await expect(streamed(bytes, lengths)).rejects.toThrow(refusal)
}

test.for(Object.entries(encoders))(
  'any text in %s is decoded, whole or in any chunks',
  async ([, encode]) => {
    await fc.assert(
      fc.asyncProperty(anyText, anyChunkLengths, async (text, lengths) => {
        expect(decodeText(encode(text), 'notes.txt')).toBe(text)
        expect(await streamed(encode(text), lengths)).toBe(text)
      }),
    )
  },
)

test('U+FEFF after a first character that is split is not taken for the mark', async () => {
  expect(await streamed(Buffer.from('😀\ufeff'), [3])).toBe('😀\ufeff')
})

test('a stray byte between any two characters of UTF-8 is refused', async () => {
  const strayByte = fc.oneof(fc.constant(0), fc.integer({ min: 0x80, max: 0xff }))
  await fc.assert(
    fc.asyncProperty(anyText, strayByte, anyText, anyChunkLengths, (before, byte, after, lengths) =>
      expectRefusal(
        Buffer.concat([Buffer.from(before), Buffer.of(byte), Buffer.from(after)]),
        lengths,
      ),
    ),
  )
})

test('a lone surrogate anywhere in UTF-16 is refused', async () => {
  const surrogate = fc
    .integer({ min: 0xd800, max: 0xdfff })
    .map((unit) => String.fromCharCode(unit))
  const text = fc.tuple(anyText, surrogate, anyText).map((parts) => parts.join(''))
  const encoder = fc.constantFrom(encoders['UTF-16LE'], encoders['UTF-16BE'])
  await fc.assert(
    fc.asyncProperty(text, encoder, anyChunkLengths, (invalid, encode, lengths) =>
      expectRefusal(encode(invalid), lengths),
    ),
  )
})

test.for<[string, Buffer]>([
  ['UTF-16LE without a mark', Buffer.from('text', 'utf16le')],
  ['UTF-16BE without a mark', Buffer.from('text', 'utf16le').swap16()],
  ['UTF-32LE', Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0)],
  ['UTF-8 that ends inside a character', Buffer.from('a€').subarray(0, -1)],
  ['UTF-16 that ends inside a character', encoders['UTF-16LE']('text').subarray(0, -1)],
  ['half of a mark', Buffer.of(0xff)],
])('%s is refused', ([, bytes]) => expectRefusal(bytes, [1, 1, 1]))
