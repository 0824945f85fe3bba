import {
  byteCount,
  durationText,
  formatInteger,
  percentText,
  pluralize,
  timeSpan,
} from '@quorate/primitives/quantity'
import { listText } from '@quorate/protocol-api/text/caption-text'
import type { Compared } from '../measurements/compared.ts'
import type { Comparison } from '../measurements/comparison.ts'
import { afterIdleText, isChain } from './comparison-rows.ts'
import { countsText, nodesText, placedNodesOf } from './placed-nodes.ts'
import { systemDefaultsSentences } from './system-sentences.ts'

const maxNamed = 12
const readTexts = {
  quorum: ', linearizable and without leases',
  lease: ', which the leader answers under its lease',
  nearest: ', which the nearest replica answers, so they may be stale',
} as const

type Labelled = readonly [label: string, text: string]

/** For each protocol, how its throughput came about. */
export function throughputRows({ protocols }: Comparison): Labelled[] {
  return protocols.map((column) => {
    const { how, parameters, latencyMs } = column.throughput
    const load = latencyMs ? `${how}, at a median latency of ${durationText(latencyMs)}` : how
    const tuned = parametersText(parameters)
    return [column.name ?? column.protocol, tuned === '' ? load : `${load}; ${tuned}`]
  })
}

/** Everything that the figures rest on. */
export function assumptionRows(comparison: Comparison): Labelled[] {
  const { protocols, assumptions } = comparison
  const { cores, rotation, requestBytes, readShare, signatureBytes, costs } = assumptions
  const logs = protocols.filter((column) => !isChain(column))
  const rotates = new Set(rotation).size > 2 && logs.some(({ leader }) => leader === undefined)
  const hasLogs = logs.length > 0
  const hasChains = logs.length < protocols.length
  const given = Object.entries(assumptions.parameters)
    .filter(([, values]) => Object.keys(values).length > 0)
    .map(([protocol, values]) => `${protocol}: ${parametersText(values)}`)
  const ofSystems = systemDefaultsSentences(comparison)
  const rows: (Labelled | false)[] = [
    ...nodeRows(comparison),
    ['clients', clientsText(assumptions)],
    rotates && [
      'rotation',
      `a rotating leader visits the nodes in this order, and another can change its latency by 15%: ${listText(rotation.slice(0, maxNamed))}${rotation.length > maxNamed ? ', and so on' : ''}`,
    ],
    ['network', networkText(comparison)],
    [
      'requests',
      sentences([
        hasLogs &&
          `writes of ${formatInteger(requestBytes)} bytes, and ${readShare === 0 ? 'no' : percentText(readShare)} reads${readShare === 0 ? '' : readsText(comparison)}`,
        hasChains && 'a chain has its own system’s payments, whatever the request size',
      ]),
    ],
    ['disk', diskText(assumptions)],
    [
      'processor',
      `${timeSpan(costs.messageMicros)} per message or request, on one core; ${timeSpan(costs.signMicros)} to sign and ${timeSpan(costs.verifyMicros)} to verify a signature of ${signatureBytes} bytes, on ${pluralize(cores, 'core')}. Byzantine protocols verify every request’s signature on every node`,
    ],
    given.length > 0 && ['parameters', given.join('; ')],
    ofSystems.length > 0 && ['systems', ofSystems.join(' ')],
    hasLogs && ['latency', latencyText(logs)],
    hasLogs && [
      'costs',
      'messages, bytes and delays: one write at a time. Busiest node: at the maximum throughput',
    ],
    [
      'faults',
      sentences([
        'a gap is a time in which clients wait and none gets a reply',
        hasLogs &&
          'a log’s figure is the median of three runs, with default batching, small writes and the timeouts in its column. The longer timeouts of the maximum throughput would give longer gaps',
        hasChains &&
          'a chain’s is from one run, and with a lottery it is mostly the chance wait for a block',
        'the clients of a lost region go on',
        'an even split adds a node if their number is odd',
      ]),
    ],
  ]
  return rows.filter((row) => row !== false)
}

function readsText({ assumptions: { readFrom }, systems = [] }: Comparison): string {
  if (readFrom !== undefined) return readTexts[readFrom]
  const names = systems.filter(({ defaults }) => defaults.readFrom).map(({ name }) => name)
  const exception = names.length === 0 ? '' : `, except for the lease reads of ${listText(names)}`
  return readTexts.quorum + exception
}

function nodeRows(comparison: Comparison): (Labelled | false)[] {
  const { zones } = comparison
  const { witnesses, nonVoters } = comparison.assumptions
  const regions = Object.entries(zones ?? {}).map(
    ([region, all]) => `${region} has ${listText(all)}`,
  )
  return [
    ['nodes', nodesText(placedNodesOf(comparison), maxNamed)],
    witnesses !== undefined && [
      'witnesses',
      `${countsText(witnesses)}. A witness stores the whole log, and hands the leadership on if it is elected`,
    ],
    nonVoters !== undefined && ['non-voters', countsText(nonVoters)],
    regions.length > 0 && ['zones', regions.join('; ')],
  ]
}

function networkText({
  network,
  assumptions: { bitsPerSecond, jitter, localRoundTripMs },
}: Comparison): string {
  const { min, max } = bitsPerSecond
  const rate = min === max ? rateText(min) : `${rateText(min)} to ${rateText(max)}`
  const delay = jitter === undefined ? '' : `, ${percentText(jitter)} of each at random`
  return `the delays of ${network}${delay}; up to ${durationText(localRoundTripMs)} per round trip within a region; no loss; an uplink of ${rate} per node, and no queue on downlinks`
}

function diskText({ fsyncMicros, diskBytesPerSecond }: Comparison['assumptions']): string {
  if (diskBytesPerSecond === null) return 'writes are durable at once'
  return `${timeSpan(fsyncMicros)} per fsync, with group commit, and ${byteCount(diskBytesPerSecond)} per second`
}

function latencyText(logs: readonly Compared[]): string {
  const led = logs.some(({ leader }) => leader !== undefined)
  return sentences([
    'from a client’s request to its reply, under a light load of at most 5 requests per second',
    led && 'clients know where a stable leader is',
    logs.some(({ idleClients }) => idleClients) &&
      `${afterIdleText}, a client that signs its requests confirms its session before a write, which takes another round of consensus`,
  ])
}

function parametersText(parameters: { readonly [name: string]: number }): string {
  return Object.entries(parameters)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ')
}

/** The first part continues its label, and the others are sentences of their own. */
function sentences(parts: readonly (string | false)[]): string {
  return parts
    .filter((part) => part !== false)
    .map((part, i) => (i === 0 ? part : part.charAt(0).toUpperCase() + part.slice(1)))
    .join('. ')
}

function clientsText({ clientRegions, clientShares }: Comparison['assumptions']): string {
  if (new Set(Object.values(clientShares)).size === 1)
    return `the same number in ${listText(clientRegions)}`
  return listText(
    clientRegions.map((region) => `${percentText(clientShares[region] ?? 0)} in ${region}`),
  )
}

function rateText(bitsPerSecond: number): string {
  return byteCount(bitsPerSecond).replace(/B$/, 'bit/s')
}
