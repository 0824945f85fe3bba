import { digestBytes, doubleSha256Into } from '@quorate/primitives/sha256'
import type { ChainParameters } from './chain-parameters.ts'
import { checkTargetRange, targetText, workOf } from './difficulty.ts'
import { headerBytes, headerOffset } from './header.ts'
import type { HeaderHistory } from './header-history.ts'
import { checkHeaderInContext } from './header-rules.ts'
import { hashOf, type Identifier, identifierAt } from './identifier.ts'
import { regularBits } from './retarget.ts'
import { type RuleViolation, violation } from './rule-violation.ts'
import { int32At, uint32At } from './wire-reader.ts'

/** Where a sequence of headers begins. */
export type HeaderChainStart =
  /** The first header is the genesis block's. */
  | { readonly kind: 'genesis' }
  /**
   * The first header is trusted, except for its proof of work. Rules that need earlier headers are
   * checked as far as possible: see `medianTimePast` and `partial-period.ts`.
   */
  | { readonly kind: 'checkpoint'; readonly height: number }
  /** The first header follows on from these. */
  | {
      readonly kind: 'continuation'
      readonly history: HeaderHistory
      readonly height: number
      readonly previous: Identifier
    }

/** The result of verifying a sequence of headers. */
export interface HeaderChainVerdict {
  /** How many headers, counted from the first, are valid. */
  readonly verified: number
  /** The sum of their work. */
  readonly work: bigint
  /** The hash of the last of them; `undefined` if there is none. */
  readonly tip: Identifier | undefined
  /** The rule that the next header violates. The message gives its height. */
  readonly violation: RuleViolation | undefined
}

/**
 * Verifies headers incrementally, so that a caller can show progress or be interrupted. It is built for
 * a million headers: it allocates nothing per header, and uses no bigint division while the difficulty
 * is constant.
 */
export class HeaderChainCheck {
  /** How many headers there are. */
  readonly count: number
  readonly #headers: Uint8Array
  readonly #start: HeaderChainStart
  readonly #parameters: ChainParameters
  readonly #nowSeconds: number
  readonly #sequence: HeaderSequence
  readonly #target = new Target()
  readonly #hash = new Uint8Array(digestBytes)
  readonly #previous = new Uint8Array(digestBytes)
  #verified = 0
  #work = 0n
  #broken: RuleViolation | undefined

  constructor(
    headers: Uint8Array,
    start: HeaderChainStart,
    parameters: ChainParameters,
    nowSeconds: number,
  ) {
    if (headers.length % headerBytes !== 0) {
      throw new RangeError(
        `${headers.length} bytes are not a whole number of headers of ${headerBytes}`,
      )
    }
    this.count = headers.length / headerBytes
    this.#headers = headers
    this.#start = start
    this.#parameters = parameters
    this.#nowSeconds = nowSeconds
    this.#sequence = new HeaderSequence(headers, start, parameters)
    if (start.kind === 'continuation') this.#previous.set(hashOf(start.previous))
  }

  /**
   * Verifies up to `count` more headers.
   * @returns whether any are left
   */
  advance(count: number): boolean {
    const end = Math.min(this.count, this.#verified + count)
    while (this.#verified < end && this.#broken === undefined) {
      this.#broken = this.#checkNext()
      if (this.#broken !== undefined) break
      this.#previous.set(this.#hash)
      this.#work += this.#target.work
      this.#verified += 1
    }
    return this.#broken === undefined && this.#verified < this.count
  }

  /** The rule that the first unverified header violates, if any. */
  get broken(): RuleViolation | undefined {
    return this.#broken
  }

  get verdict(): HeaderChainVerdict {
    const { broken } = this
    const height = this.#sequence.first + this.#verified
    return {
      verified: this.#verified,
      work: this.#work,
      tip: this.#verified === 0 ? undefined : identifierAt(this.#previous, 0),
      violation: broken && violation(broken.rule, `height ${height}: ${broken.message}`),
    }
  }

  #checkNext(): RuleViolation | undefined {
    const offset = this.#verified * headerBytes
    const isFirst = this.#verified === 0 && this.#start.kind !== 'continuation'
    doubleSha256Into(this.#hash, 0, this.#headers, offset, headerBytes)
    return (
      this.#target.set(uint32At(this.#headers, offset + headerOffset.bits), this.#parameters) ??
      checkHash(this.#hash, this.#target, this.#parameters) ??
      (isFirst
        ? checkFirst(this.#hash, this.#start, this.#parameters)
        : (checkLink(this.#headers, offset, this.#previous) ??
          this.#sequence.check(this.#verified, this.#nowSeconds)))
    )
  }
}

/** Headers laid out in bytes, read as the history of those that follow, and as the one to be checked. */
class HeaderSequence implements HeaderHistory {
  readonly firstHeight: number
  /** The height of the first header in the bytes. */
  readonly first: number
  readonly #headers: Uint8Array
  readonly #before: HeaderHistory | undefined
  readonly #parameters: ChainParameters
  /** The answer of `regularBitsAt` for the last height that it was asked about. */
  #regularBits: number
  #regularAt: number
  // The header being checked.
  version = 0
  time = 0
  bits = 0

  constructor(headers: Uint8Array, start: HeaderChainStart, parameters: ChainParameters) {
    this.#headers = headers
    this.#parameters = parameters
    this.#before = start.kind === 'continuation' ? start.history : undefined
    this.first = start.kind === 'genesis' ? 0 : start.height
    this.firstHeight = this.#before === undefined ? this.first : this.#before.firstHeight
    this.#regularAt = this.first - 1
    this.#regularBits = parameters.limitBits
    if (this.#before !== undefined && parameters.minimumDifficultyGapSeconds !== undefined) {
      this.#regularBits = regularBits(this.#before, this.#regularAt, parameters)
    }
  }

  timeAt(height: number): number {
    if (height < this.first) return this.#beforeFirst(height).timeAt(height)
    return uint32At(this.#headers, this.#offsetOf(height) + headerOffset.time)
  }

  bitsAt(height: number): number {
    if (height < this.first) return this.#beforeFirst(height).bitsAt(height)
    return uint32At(this.#headers, this.#offsetOf(height) + headerOffset.bits)
  }

  /** Heights are requested in order, so each header is read once. */
  regularBitsAt(height: number): number {
    const { retargetInterval, limitBits } = this.#parameters
    for (; this.#regularAt < height; this.#regularAt += 1) {
      const at = this.#regularAt + 1
      const bits = this.bitsAt(at)
      if (bits !== limitBits || at % retargetInterval === 0) this.#regularBits = bits
    }
    return this.#regularBits
  }

  /** The rules between the header at this index and those before it. */
  check(index: number, nowSeconds: number): RuleViolation | undefined {
    const offset = index * headerBytes
    this.version = int32At(this.#headers, offset + headerOffset.version)
    this.time = uint32At(this.#headers, offset + headerOffset.time)
    this.bits = uint32At(this.#headers, offset + headerOffset.bits)
    return checkHeaderInContext(this, this, this.first + index, this.#parameters, nowSeconds)
  }

  #offsetOf(height: number): number {
    return (height - this.first) * headerBytes
  }

  #beforeFirst(height: number): HeaderHistory {
    if (this.#before !== undefined) return this.#before
    throw new RangeError(`no header of height ${height}: the first known is ${this.first}`)
  }
}

/** A target as bytes, for comparison with a hash. It is decoded again only when `bits` changes. */
class Target {
  work = 0n
  readonly #bytes = new Uint8Array(digestBytes)
  #bits: number | undefined

  /** Sets the target, or returns why `bits` is invalid. */
  set(bits: number, parameters: ChainParameters): RuleViolation | undefined {
    if (bits === this.#bits) return undefined
    const fault = checkTargetRange(bits, parameters.limit)
    if (fault !== undefined) return fault
    this.#bits = bits
    this.#bytes.set(hashOf(targetText(bits)))
    this.work = workOf(bits)
    return undefined
  }

  /** Is the hash, a little-endian number, at most the target? */
  isMetBy(hash: Uint8Array): boolean {
    for (let i = digestBytes - 1; i >= 0; i -= 1) {
      const difference = (hash[i] as number) - (this.#bytes[i] as number)
      if (difference !== 0) return difference < 0
    }
    return true
  }
}

function checkHash(
  hash: Uint8Array,
  target: Target,
  parameters: ChainParameters,
): RuleViolation | undefined {
  if (parameters.proofOfWork === 'host' || target.isMetBy(hash)) return undefined
  return violation('proof-of-work', `the hash ${identifierAt(hash, 0)} is above its target`)
}

function checkFirst(
  hash: Uint8Array,
  start: HeaderChainStart,
  parameters: ChainParameters,
): RuleViolation | undefined {
  if (start.kind !== 'genesis') return undefined
  const id = identifierAt(hash, 0)
  const { genesis } = parameters
  if (id === genesis.id) return undefined
  return violation('previous-block', `${id} is not ${genesis.id}, where ${parameters.name} begins`)
}

function checkLink(
  headers: Uint8Array,
  offset: number,
  previous: Uint8Array,
): RuleViolation | undefined {
  const from = offset + headerOffset.previous
  for (let i = 0; i < digestBytes; i += 1) {
    if (headers[from + i] !== previous[i]) {
      return violation(
        'previous-block',
        `the header names ${identifierAt(headers, from)}, not ${identifierAt(previous, 0)}, which it follows`,
      )
    }
  }
  return undefined
}
