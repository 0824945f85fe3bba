import crypto from 'node:crypto'
import { promisify } from 'node:util'

const { subtle } = crypto
const message = Buffer.from('message')
const rsa = { modulusLength: 1024, publicExponent: 3 }

const privateKeyOf = (type, options) => () =>
  crypto.generateKeyPairSync(type, { ...options, privateKeyEncoding: { format: 'jwk' } }).privateKey

const signsWith = (hash, type, options) => async () => {
  const { publicKey, privateKey } = await promisify(crypto.generateKeyPair)(type, options)
  const signature = crypto.sign(hash, message, privateKey)
  const { modulusLength, namedCurve } = publicKey.asymmetricKeyDetails
  return [crypto.verify(hash, message, publicKey, signature), modulusLength, namedCurve]
}

const describe = ({ type, extractable, usages, algorithm }) => [
  type,
  extractable,
  usages,
  algorithm.name,
]

export const deterministic = {
  'an Ed448 key signs': signsWith(null, 'ed448'),
  'an EC key signs': signsWith('sha256', 'ec', { namedCurve: 'P-521' }),
  'an RSA key signs': signsWith('sha256', 'rsa', rsa),

  'both sides of ECDH compute the same secret'() {
    const [one, other] = [crypto.createECDH('secp256k1'), crypto.createECDH('secp256k1')]
    const [compressed, whole] = [one.generateKeys('hex', 'compressed'), other.generateKeys()]
    const isShared = one.computeSecret(whole).equals(other.computeSecret(compressed, 'hex'))
    return [compressed.length, whole.length, isShared]
  },

  async 'a key of crypto.subtle keeps its restrictions'() {
    const secret = await subtle.generateKey({ name: 'HMAC', hash: 'SHA-256' }, false, ['sign'])
    const algorithm = { name: 'ECDSA', namedCurve: 'P-256' }
    const pair = await subtle.generateKey(algorithm, false, ['sign', 'verify'])
    return [secret, pair.publicKey, pair.privateKey].map(describe)
  },
}

export const seeded = {
  X448: privateKeyOf('x448'),
  RSA: privateKeyOf('rsa', rsa),
  ECDH: () => crypto.createECDH('prime256v1').generateKeys('hex'),
  generateKeySync: () => crypto.generateKeySync('aes', { length: 128 }).export().toString('hex'),
  async 'a pair of crypto.subtle'() {
    const algorithm = { name: 'ECDH', namedCurve: 'P-384' }
    const { publicKey } = await subtle.generateKey(algorithm, false, ['deriveBits'])
    return (await subtle.exportKey('jwk', publicKey)).x
  },
}
