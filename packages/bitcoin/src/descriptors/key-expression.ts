import { secp256k1 } from '@noble/curves/secp256k1.js'
import { fromHex, toHex } from '@quorate/protocol-api'
import type { HDKey } from '@scure/bip32'
import {
  type ChildKey,
  childrenOf,
  decodeExtendedKey,
  derive,
  fingerprintOf,
  hardened,
  pathText,
  publicKeyOf,
} from '../keys/extended-key.ts'
import { xOnly } from '../keys/output-scripts.ts'
import { decodePrivateKey } from '../keys/private-key.ts'

/** A descriptor is invalid or unsupported. Only the message about whitespace can quote a private key. */
export class DescriptorError extends Error {
  override readonly name = 'DescriptorError'
}

/** A hardened step needs the private key. */
export class MissingPrivateKey extends DescriptorError {}

/** A key, and the path to it from the key that has this fingerprint. */
export interface DerivedKey {
  readonly publicKey: Uint8Array
  readonly privateKey?: Uint8Array | undefined
  readonly fingerprint: Uint8Array
  readonly path: readonly number[]
}

type Origin = Pick<DerivedKey, 'fingerprint' | 'path'>

/** One key or a range of keys, as a descriptor names them (BIP380). */
export interface KeyExpression {
  readonly publicText: string
  /** The public text from the last hardened step on, so that it can be derived without the private key. */
  normalizedText(): string
  readonly isRanged: boolean
  readonly isPrivate: boolean
  readonly isCompressed: boolean
  /** The extended key as it is written, if it is one. */
  readonly root?: HDKey
  at(index: number): DerivedKey
}

/** BIP32 writes the depth in one byte. */
const maxPathLength = 255
/** A private key has 51 or 52 characters. Much shorter text is not one with a typing mistake. */
const minPrivateKeyLength = 45

/** Which public keys a place in a descriptor takes. `x-only` also takes compressed ones. */
export type KeyForm = 'any' | 'compressed' | 'x-only'

/**
 * @param place what Bitcoin Core's messages call the expression around the key, such as `pkh()`
 * @throws DescriptorError, PrivateKeyError
 */
export function keyExpressionOf(text: string, form: KeyForm, place?: string): KeyExpression {
  try {
    const key = keyWithOrigin(text, form === 'x-only')
    if (form === 'any' || key.isCompressed) return key
    throw new DescriptorError('Uncompressed keys are not allowed')
  } catch (error) {
    if (place === undefined || !(error instanceof DescriptorError)) throw error
    throw new DescriptorError(`${place}: ${error.message}`)
  }
}

function keyWithOrigin(text: string, isTaproot: boolean): KeyExpression {
  const [origin = '', fingerprint, steps = ''] = /^\[([^/\]]*)(\/[^\]]*)?\]/.exec(text) ?? []
  const rest = text.slice(origin.length)
  checkKeyText(text, fingerprint, rest)
  const start = pathOf(steps.split('/').slice(1))
  const given =
    fingerprint === undefined
      ? undefined
      : { fingerprint: fromHex(fingerprint.toLowerCase()), path: start }
  const key = /^[txyz]p(ub|rv)/.test(rest)
    ? extendedKeys(rest, given)
    : singleKey(rest, isTaproot, given)
  return { ...key, publicText: origin + key.publicText }
}

function checkKeyText(text: string, fingerprint: string | undefined, key: string): void {
  if (text.split(']').length > 2)
    throw new DescriptorError("Multiple ']' characters found for a single pubkey")
  if (key.includes(']'))
    throw new DescriptorError(
      `Key origin start '[ character expected but not found, got '${text[0]}' instead`,
    )
  if (fingerprint !== undefined && fingerprint.length !== 8)
    throw new DescriptorError(
      `Fingerprint is not 4 bytes (${fingerprint.length} characters instead of 8 characters)`,
    )
  if (fingerprint !== undefined && /[^\da-f]/i.test(fingerprint))
    throw new DescriptorError(`Fingerprint '${fingerprint}' is not hex`)
  if (key === '') throw new DescriptorError('No key provided')
  if (key.trim() !== key) throw new DescriptorError(`Key '${key}' is invalid due to whitespace`)
}

function singleKey(text: string, isTaproot: boolean, origin: Origin | undefined): KeyExpression {
  const isPrivate = !/^([\da-f]{2})*$/i.test(text)
  // The text is not quoted, since it may be most of a private key.
  if (isPrivate && text.length < minPrivateKeyLength)
    throw new DescriptorError(
      'the key is neither a hex public key, a private key nor an extended key',
    )
  const digits = isTaproot && text.length === 64 ? `02${text}` : text
  const key = isPrivate ? decodePrivateKey(text) : { publicKey: fromHex(digits.toLowerCase()) }
  if (/^0[67]/.test(digits) && digits.length === 130)
    throw new DescriptorError('Hybrid public keys are not allowed')
  if (!secp256k1.utils.isValidPublicKey(key.publicKey))
    throw new DescriptorError(`Pubkey '${text}' is invalid`)
  const publicText = isPrivate
    ? toHex(key.publicKey.subarray(isTaproot ? 1 : 0))
    : text.toLowerCase()
  return {
    publicText,
    normalizedText: () => originText(origin) + publicText,
    isRanged: false,
    isPrivate,
    isCompressed: key.publicKey.length === 33,
    at: () => ({ ...key, fingerprint: fingerprintOf(key.publicKey), path: [], ...origin }),
  }
}

function extendedKeys(text: string, origin: Origin | undefined): KeyExpression {
  const [written = '', ...steps] = text.split('/')
  if (!written.startsWith('t')) {
    throw new DescriptorError(
      "this is a key of Bitcoin's main network, where coins are worth money: only test networks are served here",
    )
  }
  const root = decodeExtendedKey(written)
  if (root === undefined) throw new DescriptorError('the extended key is not valid')
  const isRanged = /^\*['h]?$/.test(steps.at(-1) ?? '')
  const first = steps.at(-1) === '*' ? 0 : hardened
  const fixed = pathOf(isRanged ? steps.slice(0, -1) : steps)
  const isPrivate = root.privateKey !== null
  const fingerprint = origin?.fingerprint ?? fingerprintOf(publicKeyOf(root))
  const originAfter = (path: readonly number[]) => ({
    fingerprint,
    path: [...(origin?.path ?? []), ...path],
  })
  // No public key derives a hardened range.
  const hidden =
    isPrivate && (!isRanged || first === 0)
      ? fixed.findLastIndex((step) => step >= hardened) + 1
      : 0
  let account: HDKey | undefined
  let keyAt: ((index: number) => ChildKey) | undefined
  // The four scripts of `combo()` ask for the same key in a row.
  let latest: { readonly index: number; readonly key: ChildKey } | undefined
  return {
    publicText: [root.publicExtendedKey, ...steps].join('/'),
    normalizedText: () => {
      account ??= derive(root, fixed.slice(0, hidden))
      const rest = [account.publicExtendedKey, ...steps.slice(hidden)]
        .join('/')
        .replaceAll("'", 'h')
      return originText(hidden > 0 ? originAfter(fixed.slice(0, hidden)) : origin) + rest
    },
    isRanged,
    isPrivate,
    isCompressed: true,
    root,
    at: (index) => {
      const path = isRanged ? [...fixed, first + index] : fixed
      if (!isPrivate && path.some((step) => step >= hardened)) {
        throw new MissingPrivateKey('Cannot derive script without private keys')
      }
      if (root.depth + path.length > maxPathLength)
        throw new DescriptorError(`a key is at most ${maxPathLength} steps from its master key`)
      keyAt ??= (isRanged ? childrenOf : onlyKey)(derive(root, fixed))
      if (latest?.index !== index) latest = { index, key: keyAt(first + index) }
      return { ...latest.key, ...originAfter(path) }
    },
  }
}

/** An expression without a range has the same key at every index. */
function onlyKey(key: HDKey): () => ChildKey {
  return () => ({ publicKey: publicKeyOf(key), privateKey: key.privateKey ?? undefined })
}

function pathOf(steps: readonly string[]): number[] {
  if (steps.length > maxPathLength)
    throw new DescriptorError(`a path has at most ${maxPathLength} steps`)
  return steps.map((step) => {
    const [, digits, mark] = /^(\d+)(['h])?$/.exec(step) ?? []
    if (Number(digits) < hardened) return Number(digits) + (mark ? hardened : 0)
    if (Number(digits) < 2 ** 32)
      throw new DescriptorError(`Key path value ${digits} is out of range`)
    throw new DescriptorError(`Key path value '${step.slice(0, 12)}' is not a valid uint32`)
  })
}

/** A derived key with its origin, as the descriptor of a single script names it. */
export function keyText(key: DerivedKey, isTaproot = false): string {
  return originText(key) + toHex(isTaproot ? xOnly(key.publicKey) : key.publicKey)
}

function originText(origin: Origin | undefined): string {
  return origin ? `[${toHex(origin.fingerprint)}${pathText(origin.path)}]` : ''
}
