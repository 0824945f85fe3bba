import crypto from 'node:crypto'
import fs from 'node:fs'
import { promisify } from 'node:util'

const { subtle } = crypto
const publicPart = ({ publicKey }) => publicKey.export({ format: 'jwk' }).x

export const seeded = {
  'Math.random': () => Math.random(),
  'process.pid': () => process.pid,
  randomUUID: () => crypto.randomUUID(),
  randomInt: () => crypto.randomInt(2 ** 40),
  randomBytes: async () => (await promisify(crypto.randomBytes)(8)).toString('hex'),
  getRandomValues: () => [...crypto.getRandomValues(new Uint32Array(2))],
  ...(crypto.randomUUIDv7 && { randomUUIDv7: () => crypto.randomUUIDv7() }),
  generateKeyPairSync: () => publicPart(crypto.generateKeyPairSync('ed25519')),
  generateKeyPair: async () =>
    publicPart(await promisify(crypto.generateKeyPair)('ec', { namedCurve: 'P-256' })),
  async 'subtle.generateKey'() {
    const key = await subtle.generateKey({ name: 'AES-GCM', length: 128 }, true, ['encrypt'])
    return (await subtle.exportKey('jwk', key)).k
  },
  mkdtempSync: () => fs.mkdtempSync('folder-'),
  mkdtemp: () => fs.promises.mkdtemp('folder-'),
}
