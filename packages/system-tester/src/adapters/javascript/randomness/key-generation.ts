// Each real function runs first. It checks the arguments, and its key is the template for the seeded one.

import type { ECDH, KeyObject, webcrypto } from 'node:crypto'
import { SeededRandom } from '../../lockstep/seeded-random.ts'
import type { HarnessLink } from '../harness-link.ts'
import { type Real, wrapFunction } from '../wrapping.ts'
import { drawBytes, drawPrivateKey, drawScalar } from './seeded-keys.ts'
import { warnOfUnseeded } from './unseeded-calls.ts'

const crypto = process.getBuiltinModule('node:crypto')
const { createPrivateKey, createPublicKey, createSecretKey } = crypto

type WebKey = webcrypto.CryptoKey

/** Makes the keys that `node:crypto` and `crypto.subtle` generate follow the seed. */
export function replaceKeyGeneration(random: SeededRandom, link: HarnessLink): void {
  const realKey = crypto.generateKeySync as Real<KeyObject>
  const secretKey = (type: unknown, options: unknown): KeyObject =>
    createSecretKey(drawBytes(realKey(type, options).symmetricKeySize!, random))
  wrapFunction(crypto, 'generateKeySync', (_, [type, options]) => secretKey(type, options))
  wrapFunction(crypto, 'generateKey', (real, args) => {
    const [type, options, callback] = args
    if (typeof callback !== 'function') return real(...args)
    return process.nextTick(callback, null, secretKey(type, options))
  })

  const realPair = crypto.generateKeyPairSync as Real<{ privateKey: KeyObject }>
  const keyPair = (type: unknown, options: unknown) => {
    const { publicKeyEncoding, privateKeyEncoding, ...parameters } = Object(options)
    const isEncoded = publicKeyEncoding != null || privateKeyEncoding != null
    const template = realPair(type, isEncoded ? parameters : options).privateKey
    const seeded = drawPrivateKey(template, random)
    if (seeded === undefined) warnOfUnseeded(link, `crypto.generateKeyPair('${type as string}')`)
    if (Object(privateKeyEncoding).cipher)
      warnOfUnseeded(link, 'crypto.generateKeyPair with a cipher')
    const encode = (key: KeyObject, encoding: never) =>
      encoding == null ? key : key.export(encoding)
    const key = seeded ?? template
    return {
      publicKey: encode(createPublicKey(key), publicKeyEncoding as never),
      privateKey: encode(key, privateKeyEncoding as never),
    }
  }
  wrapFunction(crypto, 'generateKeyPairSync', (_, [type, options]) => keyPair(type, options))
  wrapFunction(crypto, 'generateKeyPair', (real, args) => {
    const [type, options, callback] =
      typeof args[1] === 'function' ? [args[0], undefined, args[1]] : args
    if (typeof callback !== 'function') return real(...args)
    const { publicKey, privateKey } = keyPair(type, options)
    return process.nextTick(callback, null, publicKey, privateKey)
  })

  wrapFunction<Buffer, ECDH>(crypto.ECDH.prototype, 'generateKeys', (real, args, ecdh) => {
    // An uncompressed point is a byte for its form, and two coordinates.
    drawScalar(ecdh, (real().length - 1) / 2, random)
    return Reflect.apply(ecdh.getPublicKey, ecdh, args)
  })
  replaceWebKeyGeneration(random, link)
}

function replaceWebKeyGeneration(random: SeededRandom, link: HarnessLink): void {
  const { subtle } = crypto
  const importKey = subtle.importKey.bind(subtle) as Real<Promise<WebKey>>
  const exportKey = subtle.exportKey.bind(subtle)
  const prototype: object = Object.getPrototypeOf(subtle)
  type Generated = WebKey | webcrypto.CryptoKeyPair
  wrapFunction<Promise<Generated>>(prototype, 'generateKey', async (real, args) => {
    if (args.length < 3) return await real(...args)
    const [algorithm, isExtractable, usages] = args
    // Concurrent calls may resume in any order, so each takes a generator of its own now.
    const own = new SeededRandom(random.next() * 2 ** 53)
    const made = await real(algorithm, true, usages)
    if (!('privateKey' in made)) {
      const jwk = await exportKey('jwk', made)
      const k = drawBytes(Buffer.byteLength(jwk.k!, 'base64url'), own).toString('base64url')
      return await importKey('jwk', { ...jwk, k }, made.algorithm, isExtractable, made.usages)
    }
    const { publicKey, privateKey } = made
    const { name } = privateKey.algorithm
    const key = /^(RSA|EC|Ed|X\d)/.test(name) && Buffer.from(await exportKey('pkcs8', privateKey))
    const seeded =
      key && drawPrivateKey(createPrivateKey({ key, type: 'pkcs8', format: 'der' }), own)
    if (!seeded) {
      warnOfUnseeded(link, `crypto.subtle.generateKey('${name}')`)
      return await real(...args)
    }
    const spki = createPublicKey(seeded).export({ type: 'spki', format: 'der' })
    const pkcs8 = seeded.export({ type: 'pkcs8', format: 'der' })
    return Object.assign(made, {
      publicKey: await importKey('spki', spki, publicKey.algorithm, true, publicKey.usages),
      privateKey: await importKey(
        'pkcs8',
        pkcs8,
        privateKey.algorithm,
        isExtractable,
        privateKey.usages,
      ),
    })
  })
}
