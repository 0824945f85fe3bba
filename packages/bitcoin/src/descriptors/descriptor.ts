import { op, payToPublicKey, pushOf } from '@quorate/bitcoin-rules/script'
import { fromHex } from '@quorate/protocol-api'
import { scriptOfAddress } from '../keys/address.ts'
import { inScriptHash, inWitnessScriptHash, outputScript } from '../keys/output-scripts.ts'
import { withChecksum } from './checksum.ts'
import type { DescribedScript, Descriptor } from './described-script.ts'
import { DescriptorError, type KeyExpression, keyExpressionOf, keyText } from './key-expression.ts'
import { miniscriptOf } from './miniscript.ts'
import { expandMultipath } from './multipath.ts'
import { rawTaprootDescriptor, taprootDescriptor } from './taproot.ts'

type Context = 'top' | 'sh' | 'wsh'

/** The functions that cannot be everywhere: their contexts, and Bitcoin Core's message for any other. */
const restricted = new Map<string, readonly [readonly Context[], string]>([
  ['sh', [['top'], 'sh() at top level']],
  ['wsh', [['top', 'sh'], 'wsh() at top level or inside sh()']],
  ['wpkh', [['top', 'sh'], 'wpkh() at top level or inside sh()']],
  ['combo', [['top'], 'combo() at top level']],
  ['addr', [['top'], 'addr() at top level']],
  ['raw', [['top'], 'raw() at top level']],
  ['tr', [['top'], 'tr at top level']],
  ['rawtr', [['top'], 'rawtr at top level']],
  ['multi_a', [[], 'multi_a/sortedmulti_a inside tr()']],
  ['sortedmulti_a', [[], 'multi_a/sortedmulti_a inside tr()']],
])
const maxMultisigKeys = 20
const maxBareMultisigKeys = 3
/** The largest number that has an opcode. */
const maxSmallNumber = 16
const maxRedeemScriptBytes = 520
const maxWitnessScriptBytes = 3_600
/** Enough for `multi_a()` with its 999 keys. */
const maxTextLength = 200_000

/**
 * Parses a descriptor that is not multipath, and verifies its checksum if it has one.
 * @throws DescriptorError, AddressError, PrivateKeyError
 */
export function descriptorOf(text: string): Descriptor {
  const [body = '', ...others] = singlePathTextsOf(text)
  if (others.length > 0) throw new DescriptorError('Multipath descriptor not accepted')
  return parse(body, 'top')
}

/**
 * The same for any descriptor. A multipath one gives a descriptor for each path.
 * @throws DescriptorError, AddressError, PrivateKeyError
 */
export function descriptorsOf(text: string): Descriptor[] {
  return singlePathTextsOf(text).map((body) => parse(body, 'top'))
}

/**
 * Verifies a descriptor's checksum if it has one, and returns its text for each path, without a checksum.
 * @throws DescriptorError
 */
export function singlePathTextsOf(text: string): string[] {
  if (text.length > maxTextLength)
    throw new DescriptorError(`a descriptor has at most ${maxTextLength} characters`)
  const [body = '', checksum, ...rest] = text.split('#')
  if (rest.length > 0) throw new DescriptorError("Multiple '#' symbols")
  if (checksum === undefined) return expandMultipath(body)
  if (checksum.length !== 8)
    throw new DescriptorError(`Expected 8 character checksum, not ${checksum.length} characters`)
  const computed = withChecksum(body).slice(-8)
  if (computed === checksum) return expandMultipath(body)
  throw new DescriptorError(
    `Provided checksum '${checksum}' does not match computed checksum '${computed}'`,
  )
}

/** The text that a wallet exports, with its checksum. A watch-only wallet can import it. */
export function exportedTextOf({ publicText, keys }: Descriptor): string {
  const normalized = new Map(keys.map((key) => [key.publicText, key.normalizedText()]))
  return withChecksum(publicText.replaceAll(/[^(){},]+/g, (part) => normalized.get(part) ?? part))
}

export function isRanged({ keys }: Descriptor): boolean {
  return keys.some((key) => key.isRanged)
}

export function hasPrivateKeys({ keys }: Descriptor): boolean {
  return keys.some((key) => key.isPrivate)
}

/** The first and the last index. */
export type IndexRange = readonly [number, number]

/** The scripts of a range, or the only one. */
export function scriptsOf(descriptor: Descriptor, [first, last]: IndexRange): DescribedScript[] {
  const length = isRanged(descriptor) ? last - first + 1 : 1
  const { variants = [descriptor] } = descriptor
  return Array.from({ length }, (_, i) => variants.map((one) => one.at(first + i))).flat()
}

function parse(text: string, context: Context): Descriptor {
  const [, name = '', inner = ''] = /^(\w+)\((.*)\)$/.exec(text) ?? []
  const [contexts, place] = restricted.get(name) ?? []
  if (contexts?.includes(context) === false) throw new DescriptorError(`Can only have ${place}`)
  switch (name) {
    case 'sh':
    case 'wsh':
      return wrapped(name, parse(inner, name))
    case 'combo':
      return combo(inner)
    case 'addr':
      return keyless(text, scriptOfAddress(inner, 'regtest'))
    case 'raw':
      if (!/^([\da-f]{2})+$/i.test(inner)) throw new DescriptorError('Raw script is not hex')
      return keyless(text, fromHex(inner.toLowerCase()))
    case 'pk':
    case 'pkh':
    case 'wpkh':
      return ofOneKey(name, onlyKeyOf(name, inner, context))
    case 'tr':
      return taprootDescriptor(inner)
    case 'rawtr':
      return rawTaprootDescriptor(inner)
    case 'multi':
    case 'sortedmulti':
      return multisig(name, inner, context)
    default:
      if (context === 'wsh' && !/^\w{2,}$/.test(text)) return witnessMiniscript(text)
      throw unknownFunction(text, context)
  }
}

function unknownFunction(text: string, context: Context): DescriptorError {
  if (/^(\w+:|(and_[vbn]|or_[bcdi]|andor|thresh)\()/.test(text))
    return new DescriptorError('Miniscript expressions can only be used in wsh or tr.')
  if (context !== 'top')
    return new DescriptorError(`A function is needed within ${context === 'sh' ? 'P2SH' : 'P2WSH'}`)
  // What is this long may be a private key.
  const shown = text.replaceAll(/\w{50,}/g, '...').slice(0, 80)
  return new DescriptorError(`'${shown}' is not a valid descriptor function`)
}

function keyless(text: string, scriptPubKey: Uint8Array): Descriptor {
  return { publicText: text, keys: [], at: () => ({ scriptPubKey, keys: [], text }) }
}

/** P2PK and P2PKH, and for a compressed key also P2WPKH, bare and within P2SH (BIP384). */
function combo(inner: string): Descriptor {
  const key = keyExpressionOf(inner, 'any', 'combo()')
  const legacy = ofOneKey('pkh', key)
  const witness = key.isCompressed ? ofOneKey('wpkh', key) : undefined
  return {
    publicText: `combo(${key.publicText})`,
    keys: [key],
    at: (witness ?? legacy).at,
    variants: [ofOneKey('pk', key), legacy, ...(witness ? [witness, wrapped('sh', witness)] : [])],
  }
}

function wrapped(name: 'sh' | 'wsh', inner: Descriptor): Descriptor {
  return {
    publicText: `${name}(${inner.publicText})`,
    keys: inner.keys,
    at: (index) => {
      const { scriptPubKey: script, ...described } = inner.at(index)
      const text = `${name}(${described.text})`
      if (name === 'wsh') {
        return {
          ...described,
          text,
          scriptPubKey: inWitnessScriptHash(script),
          witnessScript: script,
        }
      }
      return { ...described, text, scriptPubKey: inScriptHash(script), redeemScript: script }
    },
  }
}

function onlyKeyOf(name: string, inner: string, context: Context): KeyExpression {
  if (inner.includes(',')) throw new DescriptorError(`${name}() takes one key`)
  const form = name === 'wpkh' || context === 'wsh' ? 'compressed' : 'any'
  return keyExpressionOf(inner, form, `${name}()`)
}

function ofOneKey(name: 'pk' | 'pkh' | 'wpkh', expression: KeyExpression): Descriptor {
  const types = { pkh: 'legacy', wpkh: 'bech32' } as const
  return {
    publicText: `${name}(${expression.publicText})`,
    keys: [expression],
    at: (index) => {
      const key = expression.at(index)
      const { publicKey } = key
      const scriptPubKey =
        name === 'pk' ? payToPublicKey(publicKey) : outputScript(types[name], publicKey)
      return { scriptPubKey, keys: [key], text: `${name}(${keyText(key)})` }
    },
  }
}

function witnessMiniscript(text: string): Descriptor {
  const miniscript = miniscriptOf(text, false)
  return {
    ...miniscript,
    at: (index) => {
      const { path, ...derived } = miniscript.at(index)
      if (path.script.length > maxWitnessScriptBytes)
        throw new DescriptorError('P2WSH script is too large')
      return { ...derived, scriptPubKey: path.script, paths: [path] }
    },
  }
}

function multisig(name: string, inner: string, context: Context): Descriptor {
  const [digits = '', ...texts] = inner.split(',')
  if (!/^\d+$/.test(digits))
    throw new DescriptorError(`Multi threshold '${digits.slice(0, 12)}' is not valid`)
  const needed = Number(digits)
  const form = context === 'wsh' ? 'compressed' : 'any'
  const expressions = texts.map((text) => keyExpressionOf(text, form, 'Multi'))
  const problem = multisigProblem(needed, expressions, context)
  if (problem !== undefined) throw new DescriptorError(problem)
  // Only P2WSH has room for more keys, and only miniscript can solve a script with that many.
  if (texts.length > maxSmallNumber) return witnessMiniscript(`${name}(${inner})`)
  return {
    publicText: `${name}(${needed},${expressions.map(({ publicText }) => publicText).join()})`,
    keys: expressions,
    at: (index) => {
      const keys = expressions.map((expression) => expression.at(index))
      if (name === 'sortedmulti')
        keys.sort((one, other) => Buffer.compare(one.publicKey, other.publicKey))
      const pushes = keys.flatMap(({ publicKey }) => [...pushOf(publicKey)])
      const scriptPubKey = Uint8Array.from([
        op[1] + needed - 1,
        ...pushes,
        op[1] + keys.length - 1,
        op.CHECKMULTISIG,
      ])
      return {
        scriptPubKey,
        keys,
        text: `multi(${needed},${keys.map((key) => keyText(key)).join()})`,
      }
    },
  }
}

function multisigProblem(
  needed: number,
  keys: readonly KeyExpression[],
  context: Context,
): string | undefined {
  const { length } = keys
  if (length < 1 || length > maxMultisigKeys)
    return `Cannot have ${length} keys in multisig; must have between 1 and ${maxMultisigKeys} keys, inclusive`
  if (needed < 1) return `Multisig threshold cannot be ${needed}, must be at least 1`
  if (needed > length)
    return `Multisig threshold cannot be larger than the number of keys; threshold is ${needed} but only ${length} keys specified`
  if (context === 'top' && length > maxBareMultisigKeys)
    return `Cannot have ${length} pubkeys in bare multisig; only at most ${maxBareMultisigKeys} pubkeys`
  const bytes = keys.reduce((sum, { isCompressed }) => sum + (isCompressed ? 34 : 66), 3)
  if (context === 'sh' && bytes > maxRedeemScriptBytes)
    return `P2SH script is too large, ${bytes} bytes is larger than ${maxRedeemScriptBytes} bytes`
  return undefined
}
