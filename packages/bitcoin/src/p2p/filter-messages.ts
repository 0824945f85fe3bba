/** BIP 157: the P2P messages with which light clients fetch block filters, and the answers to them. */

import { hashOf, type Identifier, type WireReader } from '@quorate/bitcoin-rules'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { basicFilterType, filterOf, hasFilter, previousHeaderOf } from '../filters/block-filter.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { countedBytes, listBytes } from '../wire-bytes.ts'

/** Asks about the blocks from a height up to `stop`, on the branch of `stop`. */
export interface FilterRequest {
  readonly kind: 'getcfilters' | 'getcfheaders' | 'getcfcheckpt'
  readonly filterType: number
  /** 0 for `getcfcheckpt`, which has none. */
  readonly startHeight: number
  readonly stop: Identifier
}

/** This node only sends these, so they are kept as the parts of their payload. */
export interface FilterResponse {
  readonly kind: 'cfilter' | 'cfheaders' | 'cfcheckpt'
  readonly parts: readonly Uint8Array[]
}

const checkpointInterval = 1_000
const maxBlocks = { getcfilters: 1_000, getcfheaders: 2_000, getcfcheckpt: Infinity }

export function readFilterRequest(kind: FilterRequest['kind'], reader: WireReader): FilterRequest {
  const filterType = reader.uint8()
  const startHeight = kind === 'getcfcheckpt' ? 0 : reader.uint32()
  return { kind, filterType, startHeight, stop: reader.identifier() }
}

/** @returns undefined for an invalid request, which costs the peer its connection */
export function answerFilterRequest(
  node: RegtestNode,
  { kind, filterType, startHeight, stop }: FilterRequest,
): FilterResponse[] | undefined {
  const last = node.machine.entryOf(stop)
  if (filterType !== basicFilterType || last === undefined || !hasFilter(node, last)) return
  const count = last.height - startHeight + 1
  if (count < 1 || count > maxBlocks[kind]) return
  if (kind === 'getcfcheckpt') {
    const headers = Array.from({ length: Math.floor(last.height / checkpointInterval) }, (_, i) =>
      hashOf(filterOf(node, last.ancestor((i + 1) * checkpointInterval)).header),
    )
    return [response('cfcheckpt', last, listBytes(headers))]
  }
  const entries = Array.from({ length: count }, (_, i) => last.ancestor(startHeight + i))
  if (kind === 'getcfilters')
    return entries.map((entry) =>
      response('cfilter', entry, countedBytes(filterOf(node, entry).bytes)),
    )
  const previous = hashOf(previousHeaderOf(node, last.ancestor(startHeight)))
  const hashes = entries.map((entry) => hashOf(filterOf(node, entry).hash))
  return [response('cfheaders', last, previous, listBytes(hashes))]
}

function response(
  kind: FilterResponse['kind'],
  block: BlockEntry,
  ...rest: Uint8Array[]
): FilterResponse {
  return { kind, parts: [Uint8Array.of(basicFilterType), hashOf(block.id), ...rest] }
}
