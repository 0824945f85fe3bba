import {
  type ChainParameters,
  HeaderChainCheck,
  headerBytes,
  headerOffset,
} from '@quorate/bitcoin-rules'
import type { VerifyScripts } from '@quorate/bitcoin-rules/script'
import { inOrderOfChain } from './block-order.ts'
import { BodyCheck, brokenEncoding, brokenRule } from './body-check.ts'
import type { ChainData } from './chain-data.ts'
import type { BrokenRule, ChainReport } from './chain-report.ts'
import { type ChainStart, chainStartOf, firstHeaderOf } from './chain-start.ts'
import { coinbaseHeightOf } from './coinbase-height.ts'
import type { BrokenFrame, StoredBlock } from './stored-blocks.ts'

/** The size of one slice, which takes a few hundredths of a second. */
const headersAtOnce = 10_000
const bytesAtOnce = 1_000_000
const scriptsAtOnce = 20

/** Options for `ChainCheck`. */
export interface ChainCheckOptions {
  /** The height of the first header or block (default: inferred from the data). */
  readonly from?: number
  /** The network (default: inferred from the data, or else mainnet). */
  readonly chain?: ChainParameters
  /** The observer's clock, in seconds since 1970. */
  readonly nowSeconds: number
  /** Also runs the scripts of each transaction whose spent outputs are in the data. */
  readonly verifyScripts?: VerifyScripts
}

/**
 * Verifies a chain against Bitcoin's consensus rules: all headers first, then the block bodies. It works
 * in slices, so that a caller can show progress or be interrupted.
 */
export class ChainCheck {
  /** How many headers or blocks there are. */
  readonly total: number
  /** How many of them have been verified. */
  verified = 0
  readonly #data: ChainData
  readonly #start: ChainStart
  readonly #headers: HeaderChainCheck
  readonly #bodies: BodyCheck | undefined
  readonly #chain: readonly StoredBlock[]
  readonly #others: readonly StoredBlock[]
  readonly #frame: BrokenFrame | undefined
  #othersDone = 0
  #broken: BrokenRule | undefined

  /** @throws StartError if it is unclear where the chain begins */
  constructor(data: ChainData, options: ChainCheckOptions) {
    const { nowSeconds, verifyScripts } = options
    const isBlocks = data.kind === 'blocks'
    const { chain, others } = isBlocks ? inOrderOfChain(data.blocks) : { chain: [], others: [] }
    const headers = isBlocks
      ? Buffer.concat(chain.map(({ bytes }) => bytes.subarray(0, headerBytes)))
      : data.headers
    const start = chainStartOf(data, firstHeaderOf(headers), options)
    this.#data = data
    this.#start = start
    this.#chain = chain
    this.#others = others
    this.#frame = isBlocks ? data.broken : undefined
    this.#headers = new HeaderChainCheck(headers, start.start, start.chain, nowSeconds)
    this.total = this.#headers.count
    const times = timesOf(headers, start)
    this.#bodies = isBlocks ? new BodyCheck(start.chain, times, verifyScripts) : undefined
  }

  /** Verifies a slice. @returns whether there is anything left to do */
  advance(): boolean {
    if (this.#broken !== undefined) return false
    if (this.#headers.advance(headersAtOnce)) {
      if (this.#bodies === undefined) this.verified = this.#headers.verdict.verified
      return true
    }
    const { verified } = this.#headers.verdict
    if (this.#bodies === undefined) this.verified = verified
    else if (this.verified < verified) return this.#checkBodies(this.#bodies, verified)
    const { broken } = this.#headers
    if (broken !== undefined) this.#broken = brokenRule(broken, this.#start.height + verified)
    else if (this.#othersDone < this.#others.length) return this.#checkOther()
    else if (this.#frame !== undefined) {
      const { message, index } = this.#frame
      this.#broken = brokenEncoding(message, this.#start.height + index)
    }
    return false
  }

  get report(): ChainReport {
    const { tip, work } = this.#headers.verdict
    const { verified } = this
    return {
      chain: this.#start.chain,
      kind: this.#data.kind,
      from: this.#start.height,
      total: this.total,
      verified,
      tip: verified === this.#headers.verdict.verified ? tip : this.#chain[verified - 1]?.header.id,
      work,
      transactions: this.#bodies?.transactions ?? 0,
      others: this.#others.length,
      money: this.#bodies?.money,
      payments: this.#bodies?.payments ?? 0,
      scriptsChecked: this.#bodies?.scriptsChecked ?? 0,
      broken: this.#broken,
    }
  }

  /** Blocks up to this one, or until a slice is full. */
  #checkBodies(bodies: BodyCheck, end: number): boolean {
    const lastScript = bodies.scriptsChecked + scriptsAtOnce
    const isFull = (bytes: number) => bytes >= bytesAtOnce || bodies.scriptsChecked >= lastScript
    for (let bytes = 0; this.verified < end && !isFull(bytes); this.verified += 1) {
      const block = this.#chain[this.verified] as StoredBlock
      this.#broken = bodies.check(block.bytes, this.#start.height + this.verified)
      if (this.#broken !== undefined) return false
      bytes += block.bytes.length
    }
    return true
  }

  #checkOther(): boolean {
    const { bytes } = this.#others[this.#othersDone] as StoredBlock
    const broken = this.#bodies?.checkAlone(bytes)
    this.#othersDone += 1
    if (broken === undefined) return true
    this.#broken = { ...broken, height: this.#heightOf(bytes) }
    return false
  }

  /**
   * The height of a block that is not on the chain: from its coinbase, or else its position in the file.
   */
  #heightOf(bytes: Uint8Array): number | undefined {
    const { kind } = this.#data
    if (kind === 'headers') return undefined
    const index = this.#data.blocks.findIndex((block) => block.bytes === bytes)
    return coinbaseHeightOf(bytes) ?? this.#start.height + index
  }
}

/** The times of the headers, from the first that is known: the genesis block's, if block 1 is there. */
function timesOf(headers: Uint8Array, { height, chain }: ChainStart) {
  const view = new DataView(headers.buffer, headers.byteOffset, headers.length)
  return {
    firstHeight: height === 1 ? 0 : height,
    timeAt: (at: number) =>
      at < height
        ? chain.genesis.header.time
        : view.getUint32((at - height) * headerBytes + headerOffset.time, true),
  }
}
