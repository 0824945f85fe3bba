/** Miniscript (BIP379) within `wsh()` and `tr()`. A library checks, compiles and satisfies it. */

import { analyzeMiniscript, compileMiniscript, satisfier } from '@bitcoinerlab/miniscript'
import { hash160, op, pushOf } from '@quorate/bitcoin-rules/script'
import { equalBytes, fromHex, toHex } from '@quorate/protocol-api'
import { xOnly } from '../keys/output-scripts.ts'
import type { HashFunction, ScriptPath, Secrets, Solution } from '../keys/spending-conditions.ts'
import {
  type DerivedKey,
  DescriptorError,
  type KeyExpression,
  keyExpressionOf,
  keyText,
} from './key-expression.ts'
import { decodeMiniscript } from './miniscript-decoding.ts'

export interface Miniscript {
  readonly publicText: string
  readonly keys: readonly KeyExpression[]
  at(index: number): {
    readonly path: ScriptPath
    readonly keys: DerivedKey[]
    readonly text: string
  }
}

/** The fragments that name keys. The threshold of a multisig comes before them. */
const keyFragments = /\b(pk\(|pkh\(|pk_k\(|pk_h\(|multi(?:_a)?\(\d+,)([^()]*)(?=\))/g
const hashFragments = /\b(sha256|hash256|ripemd160|hash160)\(([^()]*)\)/g
/** The library sees each key as `@` and its position. */
const placeholders = /@(\d+)/g
const multisigFragments = /\bmulti(?:_a)?\((\d+),([^()]*)\)/g
/** The library also reads spaces, empty arguments and numbers such as 1e3, which Bitcoin Core does not. */
const malformed =
  /\s|[(,][,)]|\b(older|after|thresh)\((?!\d+[,)])|\bpk(h|_k|_h)?\((?!@)|\bmulti(_a)?\((?!\d+(,@\d+)+\))/
/** The limit on the opcodes of a P2WSH script. Tapscript has none. */
const maxOpcodes = 201

/**
 * @param text may also be `sortedmulti()` or `sortedmulti_a()` (BIP387)
 * @param isTapscript whether it is a taproot leaf
 * @throws DescriptorError unless it is sane: it needs a signature, and cannot be malleated
 */
export function miniscriptOf(text: string, isTapscript: boolean): Miniscript {
  const isSorted = text.startsWith('sortedmulti')
  const prefix = isSorted ? 'sorted' : ''
  const { template, expressions } = withPlaceholders(text.slice(prefix.length), isTapscript)
  const fill = (texts: readonly string[]) =>
    template.replaceAll(placeholders, (_, position) => texts[Number(position)] as string)
  const asm = compile(template, isTapscript)
  // The library's own message may quote the text, and with it a misplaced private key.
  if (asm === undefined) throw new DescriptorError('the miniscript is not valid')
  const publicTexts = expressions.map(({ publicText }) => publicText)
  const problem = problemOf(template, isTapscript, asm, publicTexts)
  if (problem !== undefined) throw new DescriptorError(`${fill(publicTexts)} is ${problem}`)
  const scriptKeyOf = ({ publicKey }: DerivedKey) => (isTapscript ? xOnly(publicKey) : publicKey)
  return {
    publicText: prefix + fill(publicTexts),
    keys: expressions,
    at: (index) => {
      const keys = expressions.map((expression) => expression.at(index))
      if (isSorted) keys.sort((one, other) => Buffer.compare(scriptKeyOf(one), scriptKeyOf(other)))
      const path = pathOf(template, isTapscript, asm, keys.map(scriptKeyOf))
      return { path, keys, text: fill(keys.map((key) => keyText(key, isTapscript))) }
    },
  }
}

/**
 * The miniscript behind a witness script or a taproot leaf, if it is a sane one.
 * @param candidates the keys that it may name by their hashes
 */
export function scriptPathOf(
  script: Uint8Array,
  isTapscript: boolean,
  candidates: readonly Uint8Array[],
): ScriptPath | undefined {
  const decoded = decodeMiniscript(script, candidates)
  if (decoded === undefined) return undefined
  const { template, publicKeys } = decoded
  const asm = compile(template, isTapscript)
  if (asm === undefined || !analyzeMiniscript(template, { tapscript: isTapscript }).issane)
    return undefined
  const path = pathOf(template, isTapscript, asm, publicKeys)
  return equalBytes(path.script, script) ? path : undefined
}

function pathOf(
  template: string,
  isTapscript: boolean,
  asm: readonly string[],
  publicKeys: readonly Uint8Array[],
): ScriptPath {
  return {
    script: Uint8Array.from(Buffer.concat(asm.map((token) => instructionOf(token, publicKeys)))),
    publicKeys,
    solve: (secrets) => solve(template, isTapscript, publicKeys, secrets),
  }
}

function withPlaceholders(text: string, isTapscript: boolean) {
  if (text.includes('@')) throw new DescriptorError('the miniscript is not valid')
  const expressions: KeyExpression[] = []
  const placeholderOf = (written: string) =>
    `@${expressions.push(keyExpressionOf(written, isTapscript ? 'x-only' : 'compressed')) - 1}`
  const template = text
    .replaceAll(
      keyFragments,
      (_, start: string, keys: string) => start + keys.split(',').map(placeholderOf).join(),
    )
    .replaceAll(hashFragments, (fragment, name: string, digest: string) => {
      const digits = name.endsWith('256') ? 64 : 40
      if (digest.length === digits && /^[\da-f]*$/i.test(digest)) return fragment.toLowerCase()
      throw new DescriptorError(`${name}() takes ${digits} hexadecimal digits`)
    })
  return { template, expressions }
}

/** @returns the script's instructions as text, or undefined if the syntax is wrong */
function compile(template: string, tapscript: boolean): string[] | undefined {
  if (malformed.test(template)) return undefined
  try {
    return compileMiniscript(template, { tapscript }).asm.split(' ')
  } catch {
    return undefined
  }
}

/** Why a descriptor cannot have this miniscript, in Bitcoin Core's words. */
function problemOf(
  template: string,
  tapscript: boolean,
  asm: readonly string[],
  keyTexts: readonly string[],
): string | undefined {
  const analysis = analyzeMiniscript(template, { tapscript })
  if (!analysis.valid) return `invalid: ${analysis.error}`
  if (!analysis.nonMalleable) return 'not sane: malleable witnesses exist'
  if (!analysis.needsSignature) return 'not sane: witnesses without signature exist'
  if (analysis.timelockMix)
    return 'not sane: contains mixes of timelocks expressed in blocks and seconds'
  // A plain multisig is a descriptor function of its own, which may repeat a key.
  if (new Set(keyTexts).size < keyTexts.length && !template.startsWith('multi'))
    return 'not sane: contains duplicate public keys'
  if (!tapscript && asm.filter((token) => token.startsWith('OP_')).length > maxOpcodes)
    return 'not sane: needs witnesses that may exceed resource limits'
  if (!analysis.issane) return 'not sane: it is not of type B'
  // Only the fragment `0` can make a sane miniscript unsatisfiable.
  const mayFail = /(^|[(,:])0\b/.test(template)
  return mayFail && symbolicSolutions(template, tapscript)?.length === 0
    ? 'not satisfiable'
    : undefined
}

/**
 * The library lists every solution, so it gives up on a large `thresh()` with many signatures to spare.
 * @param knowns the library's names of the secrets at hand (default: all)
 * @returns undefined if it gives up
 */
function symbolicSolutions(template: string, tapscript: boolean, knowns?: string[]) {
  try {
    return satisfier(template, { tapscript, ...(knowns && { knowns }) }).nonMalleableSats
  } catch {
    return undefined
  }
}

function instructionOf(token: string, publicKeys: readonly Uint8Array[]): Uint8Array {
  const data = dataOf(token, publicKeys)
  return data ? pushOf(data) : Uint8Array.of(op[token.replace('OP_', '') as keyof typeof op])
}

/** The bytes of `<@0>`, `<HASH160(@0)>` or `<hex>`. */
function dataOf(token: string, publicKeys: readonly Uint8Array[]): Uint8Array | undefined {
  if (!token.startsWith('<')) return undefined
  const [, position] = /@(\d+)/.exec(token) ?? []
  const key = publicKeys[Number(position)]
  if (key === undefined) return fromHex(token.slice(1, -1))
  return token.startsWith('<HASH160') ? hash160(key) : key
}

function solve(
  template: string,
  tapscript: boolean,
  publicKeys: readonly Uint8Array[],
  { signatures, preimageOf }: Secrets,
): Solution[] {
  const secrets = new Map<string, Uint8Array | undefined>()
  for (const [position, key] of publicKeys.entries())
    secrets.set(`<sig(@${position})>`, signatures.get(toHex(key)))
  for (const [, name, digest = ''] of template.matchAll(hashFragments))
    secrets.set(`<${name}_preimage(${digest})>`, preimageOf(name as HashFunction, digest))
  // Spare signatures of a multisig only multiply the solutions.
  for (const [, needed, keys = ''] of template.matchAll(multisigFragments)) {
    const present = keys.split(',').filter((key) => secrets.get(`<sig(${key})>`))
    for (const key of present.slice(Number(needed))) secrets.delete(`<sig(${key})>`)
  }
  const knowns = [...secrets.keys()].filter((token) => secrets.get(token) !== undefined)
  if (knowns.length === 0) return []
  const itemOf = (token: string) => {
    if (token === '0' || token === '1') return token === '1' ? Uint8Array.of(1) : new Uint8Array(0)
    // Any 32 bytes that are not the preimage dissatisfy a hash.
    if (token === '<random_preimage()>') return new Uint8Array(32)
    return secrets.get(token) ?? (dataOf(token, publicKeys) as Uint8Array)
  }
  return (symbolicSolutions(template, tapscript, knowns) ?? []).map((solution) => ({
    stack: solution.asm.split(' ').map(itemOf),
    sequence: solution.nSequence,
    lockTime: solution.nLockTime,
  }))
}
