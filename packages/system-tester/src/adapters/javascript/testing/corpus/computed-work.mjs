import crypto from 'node:crypto'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import { errorCodeOf } from '../recording.mjs'

const hex = (bytes) => Buffer.from(bytes).toString('hex')
const words = Array.from({ length: 5_000 }, (_, index) => `word ${index}`).join()
const emptyWasmModule = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0)

const roundTrip = (compress, decompress) => async () => {
  const chunks = Readable.from([words.slice(0, 100), words.slice(100)])
  return (await text(chunks.pipe(compress()).pipe(decompress()))) === words
}

export const deterministic = {
  scrypt: async () => hex(await promisify(crypto.scrypt)('password', 'salt', 8, { N: 16 })),
  pbkdf2: async () => hex(await promisify(crypto.pbkdf2)('password', 'salt', 2, 8, 'sha256')),
  'subtle.digest': async () => hex(await crypto.subtle.digest('SHA-256', Buffer.from('text'))),
  'a gzip stream': roundTrip(zlib.createGzip, zlib.createGunzip),
  'a Brotli stream': roundTrip(zlib.createBrotliCompress, zlib.createBrotliDecompress),
  'a CompressionStream': async () => {
    const compressed = new Blob([words]).stream().pipeThrough(new CompressionStream('gzip'))
    return (await text(compressed.pipeThrough(new DecompressionStream('gzip')))) === words
  },
  'corrupt input to zlib': () => errorCodeOf(() => promisify(zlib.gunzip)('not compressed')),
  'a zlib stream that is destroyed while it works': () =>
    new Promise((resolve) => {
      const stream = zlib.createGzip().on('close', () => resolve('closed'))
      stream.write(words)
      stream.destroy()
    }),
  'WebAssembly.compile': async () =>
    WebAssembly.Module.exports(await WebAssembly.compile(emptyWasmModule)),
}
