/** Recovers a miniscript from its script, which is all that a PSBT carries. The library cannot do this. */

import { decodeNumber, hash160, instructionsOf, op } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'

/** An opcode, or the data of a push. */
type Token = number | Uint8Array

/** A miniscript that names each key by `@` and its position in `publicKeys`. */
export interface DecodedMiniscript {
  readonly template: string
  readonly publicKeys: readonly Uint8Array[]
}

/** The wrapper `v:` merges its OP_VERIFY into these. */
const withoutVerify = new Map<number, number>([
  [op.CHECKSIGVERIFY, op.CHECKSIG],
  [op.CHECKMULTISIGVERIFY, op.CHECKMULTISIG],
  [op.EQUALVERIFY, op.EQUAL],
  [op.NUMEQUALVERIFY, op.NUMEQUAL],
])
const hashFunctions = new Map<Token | undefined, string>([
  [op.SHA256, 'sha256'],
  [op.HASH256, 'hash256'],
  [op.RIPEMD160, 'ripemd160'],
  [op.HASH160, 'hash160'],
])
/** The opcodes that open a subexpression. No expression ends with one. */
const openers: readonly Token[] = [op.IF, op.NOTIF, op.ELSE, op.TOALTSTACK, op.SWAP]
const maxDepth = 400

class NotMiniscript extends Error {}

/**
 * Checks only the grammar. The caller must check the types, and that the result compiles to this script.
 * @param candidates the keys that a `pk_h()` may name
 * @returns undefined if the script is not a miniscript
 */
export function decodeMiniscript(
  script: Uint8Array,
  candidates: readonly Uint8Array[],
): DecodedMiniscript | undefined {
  const tokens = [...instructionsOf(script)].flatMap(({ opcode, data, end }): Token[] => {
    if (end > data) return [script.subarray(data, end)]
    const plain = withoutVerify.get(opcode)
    return plain === undefined ? [opcode] : [plain, op.VERIFY]
  })
  const decoder = new Decoder(tokens, candidates)
  try {
    const template = decoder.sequence(0)
    return tokens.length === 0 ? { template, publicKeys: decoder.publicKeys } : undefined
  } catch (error) {
    if (error instanceof NotMiniscript) return undefined
    throw error
  }
}

/** Consumes the tokens from the last to the first, since a fragment's last opcode identifies it. */
class Decoder {
  readonly publicKeys: Uint8Array[] = []
  readonly #tokens: Token[]
  readonly #candidates: readonly Uint8Array[]

  constructor(tokens: Token[], candidates: readonly Uint8Array[]) {
    this.#tokens = tokens
    this.#candidates = candidates
  }

  /** Consecutive expressions, which `and_v()` joins without an opcode. */
  sequence(depth: number): string {
    let text = this.#single(depth)
    for (let joined = 1; !openers.includes(this.#tokens.at(-1) ?? op.IF); joined += 1)
      text = `and_v(${this.#single(depth + joined)},${text})`
    return text
  }

  #single(outer: number): string {
    const depth = outer + 1
    const token = this.#tokens.pop()
    if (token === undefined || depth > maxDepth) throw new NotMiniscript()
    if (token instanceof Uint8Array) return `pk_k(${this.#placeholder(token)})`
    switch (token) {
      case op[0]:
        return '0'
      case op[1]:
        return '1'
      case op.CHECKSEQUENCEVERIFY:
        return `older(${this.#number()})`
      case op.CHECKLOCKTIMEVERIFY:
        return `after(${this.#number()})`
      case op.CHECKSIG:
        return `c:${this.#single(depth)}`
      case op['0NOTEQUAL']:
        return `n:${this.#single(depth)}`
      case op.VERIFY:
        return this.#keyHash() ?? `v:${this.#single(depth)}`
      case op.EQUAL:
        return this.#hash() ?? this.#threshold(depth)
      case op.CHECKMULTISIG:
        return this.#multi()
      case op.NUMEQUAL:
        return this.#multiA()
      case op.ENDIF:
        return this.#conditional(depth)
      case op.BOOLAND:
      case op.BOOLOR: {
        const second = this.#wrapped(depth)
        return `${token === op.BOOLAND ? 'and_b' : 'or_b'}(${this.#single(depth)},${second})`
      }
      default:
        throw new NotMiniscript()
    }
  }

  #conditional(depth: number): string {
    const last = this.sequence(depth)
    if (this.#take(op.ELSE)) {
      const first = this.sequence(depth)
      if (this.#take(op.IF)) return `or_i(${first},${last})`
      this.#expect(op.NOTIF)
      return `andor(${this.#single(depth)},${last},${first})`
    }
    if (this.#take(op.DUP, op.IF)) return `d:${last}`
    if (this.#take(op.SIZE, op['0NOTEQUAL'], op.IF)) return `j:${last}`
    this.#expect(op.NOTIF)
    const name = this.#take(op.IFDUP) ? 'or_d' : 'or_c'
    return `${name}(${this.#single(depth)},${last})`
  }

  /** An expression of type W, which works below the top of the stack. */
  #wrapped(depth: number): string {
    const usesAltStack = this.#take(op.FROMALTSTACK)
    const inner = this.sequence(depth)
    this.#expect(usesAltStack ? op.TOALTSTACK : op.SWAP)
    return `${usesAltStack ? 'a' : 's'}:${inner}`
  }

  #threshold(depth: number): string {
    const needed = this.#number()
    const parts: string[] = []
    while (this.#take(op.ADD)) parts.push(this.#wrapped(depth))
    parts.push(this.#single(depth))
    return `thresh(${needed},${parts.reverse().join()})`
  }

  #multi(): string {
    const keys: string[] = []
    for (let left = this.#number(); left > 0; left -= 1) keys.push(this.#key())
    return `multi(${this.#number()},${keys.reverse().join()})`
  }

  #multiA(): string {
    const needed = this.#number()
    const keys: string[] = []
    while (this.#take(op.CHECKSIGADD)) keys.push(this.#key())
    this.#expect(op.CHECKSIG)
    keys.push(this.#key())
    return `multi_a(${needed},${keys.reverse().join()})`
  }

  #keyHash(): string | undefined {
    const digest = this.#tokens.at(-2)
    if (!(digest instanceof Uint8Array) || !this.#take(op.DUP, op.HASH160, digest, op.EQUAL))
      return undefined
    const key = this.#candidates.find((candidate) => toHex(hash160(candidate)) === toHex(digest))
    return `pk_h(${this.#placeholder(key)})`
  }

  #hash(): string | undefined {
    const [opcode, digest] = this.#tokens.slice(-2)
    const name = hashFunctions.get(opcode)
    if (name === undefined || !(digest instanceof Uint8Array)) return undefined
    this.#expect(op.EQUAL, op.VERIFY, opcode as number, digest)
    // The size of the preimage.
    this.#number()
    this.#expect(op.SIZE)
    return `${name}(${toHex(digest)})`
  }

  #key(): string {
    return this.#placeholder(this.#tokens.pop())
  }

  #placeholder(key: Token | undefined): string {
    if (!(key instanceof Uint8Array) || ![32, 33].includes(key.length)) throw new NotMiniscript()
    return `@${this.publicKeys.push(key) - 1}`
  }

  #number(): number {
    const token = this.#tokens.pop()
    if (token instanceof Uint8Array && token.length <= 4) return decodeNumber(token, false)
    if (typeof token === 'number' && token >= op[1] && token <= op[16]) return token - op[1] + 1
    throw new NotMiniscript()
  }

  /** Consumes these tokens if the rest of the script ends with them. */
  #take(...wanted: Token[]): boolean {
    const matches = wanted.every((token, i) => this.#tokens.at(i - wanted.length) === token)
    if (matches) this.#tokens.length -= wanted.length
    return matches
  }

  #expect(...wanted: Token[]): void {
    if (!this.#take(...wanted)) throw new NotMiniscript()
  }
}
