import {
  type DescribedScript,
  type Descriptor,
  descriptorOf,
  type IndexRange,
  scriptsOf,
} from '../descriptors/descriptor.ts'
import { hardened } from '../keys/extended-key.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { RpcError } from '../rpc-error.ts'
import { RpcArguments } from './rpc-arguments.ts'

const defaultLastIndex = 999
/** Deriving this many keys takes seconds. */
const maxRange = 10_000

/** A descriptor where Bitcoin Core insists on its checksum. */
export function checkedDescriptorFrom(text: string): Descriptor {
  const descriptor = descriptorOf(text)
  if (!text.includes('#')) throw new RpcError('invalidAddressOrKey', 'Missing checksum')
  return descriptor
}

/** From `range`: the last index, or the first and the last. */
export function rangeFrom(args: RpcArguments): IndexRange {
  const range = args.value('range') ?? defaultLastIndex
  const [first, last] = (Array.isArray(range) ? range : [0, range]) as [number, number]
  if (
    !Number.isInteger(first) ||
    !Number.isInteger(last) ||
    first < 0 ||
    last < first ||
    last >= hardened
  ) {
    throw new RpcError('invalidParameter', 'Range must be specified as end or as [begin,end]')
  }
  if (last - first > maxRange)
    throw new RpcError('invalidParameter', `Range is too large: at most ${maxRange}`)
  return [first, last]
}

/** The scripts of descriptors, each a text or `{ desc, range }`, by their script hashes. */
export function describedScriptsFrom(list: readonly unknown[]): Map<string, DescribedScript> {
  const scripts = list.flatMap((one) => {
    const args = RpcArguments.of(typeof one === 'string' ? { desc: one } : one)
    return scriptsOf(descriptorOf(args.text('desc')), rangeFrom(args))
  })
  return new Map(scripts.map((script) => [scriptHashOf(script.scriptPubKey), script]))
}
