import {
  type BlockHeader,
  type ChainParameters,
  chains,
  checkHeader,
  decodeHeader,
  type HeaderChainStart,
  headerBytes,
  LinkedHistory,
  mainnet,
} from '@quorate/bitcoin-rules'
import type { ChainData } from './chain-data.ts'
import { coinbaseHeightOf } from './coinbase-height.ts'

/** Which chain it is, and where in it the data begins. */
export interface ChainStart {
  readonly chain: ChainParameters
  /** The height of the first header or block. */
  readonly height: number
  readonly start: HeaderChainStart
}

/** The given height or network contradicts the data, or is missing. */
export class StartError extends Error {
  override readonly name = 'StartError'
}

/**
 * Determines where a chain begins, from the options, its first block or its network magic.
 * @param first the first header in chain order
 * @throws StartError if that is ambiguous or contradictory
 */
export function chainStartOf(
  data: ChainData,
  first: BlockHeader,
  declared: { readonly from?: number | undefined; readonly chain?: ChainParameters | undefined },
): ChainStart {
  const chain = chainOf(data, first, declared.chain)
  const { genesis } = chain
  const seen = first.id === genesis.id ? 0 : first.previous === genesis.id ? 1 : undefined
  if (seen !== undefined && declared.from !== undefined && declared.from !== seen) {
    throw new StartError(
      `it begins with block ${seen} of ${chain.name}, not with block ${declared.from}`,
    )
  }
  const height =
    seen ?? declared.from ?? (data.kind === 'blocks' ? heightInside(data, first) : undefined)
  if (height === undefined)
    throw new StartError('the starting height is unknown: give it with --from HEIGHT')
  return { chain, height, start: startAt(height, chain) }
}

function chainOf(
  data: ChainData,
  first: BlockHeader,
  declared: ChainParameters | undefined,
): ChainParameters {
  const magic = data.kind === 'blocks' ? data.magic : undefined
  const seen = chains.find(
    ({ genesis, magic: own }) =>
      own === magic || genesis.id === first.id || genesis.id === first.previous,
  )
  if (declared !== undefined && seen !== undefined && declared !== seen) {
    throw new StartError(`it belongs to ${seen.name}, not ${declared.name}`)
  }
  return declared ?? seen ?? assumedChain(first)
}

/** Mainnet, unless that would blame a header which is valid on a test network. */
function assumedChain(first: BlockHeader): ChainParameters {
  const fitting = chains.filter((chain) => checkHeader(first, chain) === undefined)
  if (fitting.length === 0 || fitting.includes(mainnet)) return mainnet
  const names = fitting.map(({ name }) => name).join(' or ')
  throw new StartError(
    `it has too little work for mainnet, but may belong to ${names}: name its network with --network`,
  )
}

function startAt(height: number, { genesis }: ChainParameters): HeaderChainStart {
  if (height === 0) return { kind: 'genesis' }
  if (height > 1) return { kind: 'checkpoint', height }
  const { header, id } = genesis
  const history = new LinkedHistory({ header, height: 0, parent: undefined })
  return { kind: 'continuation', history, height, previous: id }
}

/** Since BIP34 a block's coinbase contains its height. */
function heightInside(
  { blocks }: Extract<ChainData, { kind: 'blocks' }>,
  { id, version }: BlockHeader,
): number | undefined {
  const first = blocks.find(({ header }) => header.id === id)
  return version < 2 || first === undefined ? undefined : coinbaseHeightOf(first.bytes)
}

export function firstHeaderOf(headers: Uint8Array): BlockHeader {
  return decodeHeader(headers.subarray(0, headerBytes))
}
