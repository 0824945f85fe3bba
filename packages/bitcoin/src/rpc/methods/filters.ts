import { toHex } from '@quorate/protocol-api'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { Features } from '../../features.ts'
import { filteredScripts, filterMatches, filterOf, hasFilter } from '../../filters/block-filter.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { scriptHashOf } from '../../node/script-hash.ts'
import { RpcError } from '../../rpc-error.ts'
import { blockFromArgument } from '../argument-decoding.ts'
import { describedScriptsFrom } from '../descriptor-arguments.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'

/** Methods for block filters (BIP 158). */
export const filterMethods: Methods = {
  getblockfilter: {
    parameters: ['blockhash: string', 'filtertype?: string'],
    run: ({ node, features }, args) => {
      checkFilterType(features, args)
      const entry = blockFromArgument(node, args)
      if (!hasFilter(node, entry))
        throw new RpcError(
          'invalidAddressOrKey',
          'Filter not found. Block was not connected to active chain.',
        )
      const { bytes, header } = filterOf(node, entry)
      return { filter: toHex(bytes), header }
    },
  },
  scanblocks: {
    parameters: [
      'action: string',
      'scanobjects?: array',
      'start_height?: number',
      'stop_height?: number',
      'filtertype?: string',
      'options?: object',
    ],
    options: { filter_false_positives: 'bool' },
    run: ({ node, features }, args) => {
      const action = args.text('action')
      if (action === 'start') {
        checkFilterType(features, args)
        return scan(node, args)
      }
      // A scan is over before the next call is read.
      if (action === 'status') return null
      if (action === 'abort') return false
      throw new RpcError('invalidParameter', `Invalid action '${action}'`)
    },
  },
}

function checkFilterType({ blockFilters }: Features, args: RpcArguments): void {
  if (args.text('filtertype', 'basic') !== 'basic')
    throw new RpcError('invalidAddressOrKey', 'Unknown filtertype')
  if (!blockFilters) throw new RpcError('misc', 'Index is not enabled for filtertype basic')
}

function scan(node: RegtestNode, args: RpcArguments): object {
  const first = args.integer('start_height', 0)
  const last = args.integer('stop_height', node.tip.height)
  if (node.blockAt(first) === undefined) throw new RpcError('misc', 'Invalid start_height')
  if (node.blockAt(last) === undefined || last < first)
    throw new RpcError('misc', 'Invalid stop_height')
  const wanted = describedScriptsFrom(args.list('scanobjects'))
  const scripts = [...wanted.values()].map(({ scriptPubKey }) => scriptPubKey)
  const isRelevant = args.flag('filter_false_positives', false)
    ? (entry: BlockEntry) =>
        filteredScripts(node, entry).some((one) => wanted.has(scriptHashOf(one)))
    : (entry: BlockEntry) => filterMatches(node, entry, scripts)
  const entries = Array.from({ length: last - first + 1 }, (_, i) => node.tip.ancestor(first + i))
  return {
    from_height: first,
    to_height: last,
    relevant_blocks: entries.filter(isRelevant).map(({ id }) => id),
    completed: true,
  }
}
