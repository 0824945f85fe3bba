import type { ECDH, KeyObject } from 'node:crypto'
import type { SeededRandom } from '../../lockstep/seeded-random.ts'

const { checkPrimeSync, createECDH, createPrivateKey } = process.getBuiltinModule('node:crypto')

/** Any bytes of this length are a private key, and they come last in its PKCS #8 encoding. */
const rawKeyLengths: Readonly<Record<string, number>> = {
  ed25519: 32,
  x25519: 32,
  ed448: 57,
  x448: 56,
}

export function drawBytes(length: number, random: SeededRandom): Buffer {
  const bytes = Buffer.alloc(length)
  random.fill(bytes)
  return bytes
}

/** Draws a private key with the type and the parameters of `template`. Returns undefined for an unsupported type. */
export function drawPrivateKey(template: KeyObject, random: SeededRandom): KeyObject | undefined {
  const type = template.asymmetricKeyType!
  const { namedCurve, modulusLength, publicExponent } = template.asymmetricKeyDetails!
  if (type === 'rsa') return drawRsaKey(modulusLength!, publicExponent!, random)
  if (type === 'ec' && namedCurve) return drawEcKey(template, namedCurve, random)
  const length = rawKeyLengths[type]
  if (length === undefined) return undefined
  const der = template.export({ type: 'pkcs8', format: 'der' })
  random.fill(der.subarray(-length))
  return createPrivateKey({ key: der, type: 'pkcs8', format: 'der' })
}

/** Gives `ecdh` a uniform private key, by rejection sampling, and returns that key. */
export function drawScalar(ecdh: ECDH, length: number, random: SeededRandom): Buffer {
  for (;;) {
    const scalar = drawBytes(length, random)
    try {
      ecdh.setPrivateKey(scalar)
      return scalar
    } catch (error) {
      if (Object(error).code !== 'ERR_CRYPTO_INVALID_KEYTYPE') throw error
    }
  }
}

/** In the encoding of SEC 1, the version 1 is followed by the scalar as an octet string, and the point comes last. */
function drawEcKey(template: KeyObject, curve: string, random: SeededRandom): KeyObject {
  const der = template.export({ type: 'sec1', format: 'der' })
  const lengthAt = der.indexOf(Uint8Array.of(0x02, 0x01, 0x01, 0x04)) + 4
  const ecdh = createECDH(curve)
  der.set(drawScalar(ecdh, der[lengthAt]!, random), lengthAt + 1)
  const point = ecdh.getPublicKey()
  der.set(point, der.length - point.length)
  return createPrivateKey({ key: der, type: 'sec1', format: 'der' })
}

function drawRsaKey(modulusBits: number, e: bigint, random: SeededRandom): KeyObject {
  const p = drawPrime(Math.ceil(modulusBits / 2), e, random)
  const q = drawPrime(Math.floor(modulusBits / 2), e, random)
  const d = inverse(e, (p - 1n) * (q - 1n))!
  const numbers = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p)! }
  const members = Object.entries(numbers).map(([name, value]) => {
    const hex = value.toString(16)
    return [name, Buffer.from(hex.length % 2 ? `0${hex}` : hex, 'hex').toString('base64url')]
  })
  return createPrivateKey({ key: { kty: 'RSA', ...Object.fromEntries(members) }, format: 'jwk' })
}

/** The two highest bits are set, so that the product of two such primes has the full length. */
function drawPrime(bits: number, exponent: bigint, random: SeededRandom): bigint {
  for (;;) {
    const drawn = BigInt(`0x${drawBytes(Math.ceil(bits / 8), random).toString('hex')}`)
    const candidate = BigInt.asUintN(bits, drawn) | (3n << BigInt(bits - 2)) | 1n
    if (checkPrimeSync(candidate) && inverse(exponent, candidate - 1n)) return candidate
  }
}

/** The modular inverse, if there is one, by the extended Euclidean algorithm. */
function inverse(value: bigint, modulus: bigint): bigint | undefined {
  let [remainder, nextRemainder, factor, nextFactor] = [modulus, value, 0n, 1n]
  while (nextRemainder !== 0n) {
    const quotient = remainder / nextRemainder
    ;[remainder, nextRemainder] = [nextRemainder, remainder - quotient * nextRemainder]
    ;[factor, nextFactor] = [nextFactor, factor - quotient * nextFactor]
  }
  return remainder === 1n ? (factor + modulus) % modulus : undefined
}
