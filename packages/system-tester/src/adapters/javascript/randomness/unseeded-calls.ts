import type { KeyObject } from 'node:crypto'
import type { HarnessLink } from '../harness-link.ts'
import { wrapFunction } from '../wrapping.ts'

const crypto = process.getBuiltinModule('node:crypto')
const { createPrivateKey, constants } = crypto

export function warnOfUnseeded(link: HarnessLink, call: string): void {
  link.warn(`called ${call}, whose random result does not follow the seed`)
}

/** Names the calls that take their randomness from inside OpenSSL, since they can keep a run from repeating. */
export function warnOfUnseededCalls(link: HarnessLink): void {
  const watch = (
    owner: object,
    prefix: string,
    names: readonly string[],
    isRandom: (args: unknown[]) => boolean = () => true,
  ): void => {
    for (const name of names) {
      wrapFunction(owner, name, (real, args) => {
        const result = real(...args)
        if (isRandom(args)) warnOfUnseeded(link, `${prefix}.${name}`)
        return result
      })
    }
  }
  watch(crypto, 'crypto', ['generatePrime', 'generatePrimeSync', 'encapsulate'])
  watch(crypto, 'crypto', ['createDiffieHellman'], ([prime]) => typeof prime === 'number')
  watch(
    crypto,
    'crypto',
    ['publicEncrypt'],
    ([key]) => Object(key).padding !== constants.RSA_NO_PADDING,
  )
  watch(crypto, 'crypto', ['sign'], ([, , key]) => hasRandomSignatures(key))
  watch(crypto.Sign.prototype, 'Sign', ['sign'], ([key]) => hasRandomSignatures(key))
  for (const { prototype } of [crypto.DiffieHellman, crypto.DiffieHellmanGroup])
    watch(prototype, 'DiffieHellman', ['generateKeys'])

  const subtle: object = Object.getPrototypeOf(crypto.subtle)
  const usesRandomAlgorithm = (index: number) => (args: unknown[]) =>
    /^(ECDSA|RSA-PSS|RSA-OAEP|ML-DSA)/i.test(Object(args[index]).name ?? args[index])
  watch(subtle, 'crypto.subtle', ['sign', 'encrypt'], usesRandomAlgorithm(0))
  watch(subtle, 'crypto.subtle', ['wrapKey'], usesRandomAlgorithm(3))
  watch(subtle, 'crypto.subtle', ['encapsulateBits', 'encapsulateKey'])
  watch(URL, 'URL', ['createObjectURL'])
}

/** Only EdDSA and RSA with the padding of PKCS #1 v1.5 are deterministic. */
function hasRandomSignatures(key: unknown): boolean {
  if (Object(key).padding === constants.RSA_PKCS1_PSS_PADDING) return true
  const given = Object(key).key ?? key
  const type: string | undefined =
    (given as KeyObject).asymmetricKeyType ??
    given.algorithm?.name ??
    createPrivateKey(key as string).asymmetricKeyType
  return !/^(ed25519|ed448|rsa|RSASSA-PKCS1-v1_5)$/i.test(type ?? '')
}
