import type { TableOf } from '@quorate/jobs/input/option-table'
import {
  decimal,
  joinWithCommas,
  likeSetting,
  type OptionType,
  oneOf,
  parsedByJob,
  repeatedText,
  text,
  wholeNumber,
} from '@quorate/jobs/input/option-types'
import { settings as scenarioSettings, settingFrom, settingTexts } from '@quorate/jobs/settings'
import { percentText } from '@quorate/primitives/quantity'
import { formatShare, shareIn } from '@quorate/protocol-api/text/units'
import { type ComparisonSettings, defaultComparison } from '../measurements/comparison-settings.ts'

const maxClients = 1_000_000

type Network = ComparisonSettings['network']

/** A name stays as it was typed, since it may be that of a file. */
const network: OptionType<Network> = {
  shape: { type: ['string', 'object'] },
  parse: (argument, flag) =>
    argument.startsWith('{') ? (settingFrom('network', argument, flag) as Network) : argument,
  format: (value) => settingTexts('network', value),
}

const nodeCount = wholeNumber(1, 1_000)

const regionList = parsedByJob({
  type: ['string', 'array', 'object'],
  items: { type: 'string' },
  additionalProperties: { type: 'number' },
})

const clientCounts: OptionType<readonly number[]> = {
  shape: { type: 'array', items: wholeNumber(1, maxClients).shape },
  parse(list, flag) {
    const counts = list.split(',').map(Number)
    if (counts.every((count) => Number.isInteger(count) && count >= 1 && count <= maxClients))
      return counts
    throw new RangeError(
      `${flag} is '${list}': write ascending numbers from 1 to ${maxClients}, such as 16,256,2048`,
    )
  },
  format: joinWithCommas,
}

/** A probability. Its flag takes a percentage, such as 0.1%, and refuses both ends of the range. */
function shareUpTo(maximum: number): OptionType<number> {
  return {
    shape: decimal(0, maximum).shape,
    parse(percentage, flag) {
      const share = shareIn(percentage)
      if (share !== undefined && share > 0 && share < maximum) return share
      throw new RangeError(
        `${flag} is '${percentage}': it must be more than 0% and less than ${percentText(maximum)}, such as 0.1%`,
      )
    },
    format: asPercentage,
  }
}

function asPercentage(share: number): string[] {
  return [formatShare(share)]
}

/** The options of a comparison. Its flags, its validation and the command that repeats it follow from this table. */
export const comparisonOptions = {
  protocols: { type: repeatedText },
  network: {
    type: network,
    flag: '--network <name|file>',
    help: `lan, zones, wan, bitcoin, or a file of round-trip times (default: ${defaultComparison.network})`,
    inScenario: true,
  },
  regions: {
    type: parsedByJob({ type: ['string', 'object'] }),
    flag: '--regions <name=n,...>',
    help: scenarioSettings.regions.what,
    inScenario: true,
  },
  nodes: {
    type: nodeCount,
    flag: '--nodes <n>',
    help: `number of nodes, which are assigned to the regions in round-robin order (default: ${defaultComparison.nodes})`,
    inScenario: true,
  },
  place: {
    type: wholeNumber(1, 100),
    flag: '--place <n>',
    help: 'choose regions for n nodes of the first protocol. The chosen placement survives the loss of any one region, or else of any one zone, and has the lowest mean latency of all such placements',
  },
  zones: {
    type: parsedByJob({
      type: ['string', 'object'],
      additionalProperties: { type: 'array', items: { type: 'string' } },
    }),
    flag: '--zones <region=a+b,...>',
    help: 'group locations of the network as zones of one region, so that they can fail together',
  },
  witnesses: {
    type: parsedByJob({ type: ['string', 'object'] }),
    flag: '--witnesses <name=n,...>',
    help: 'additional nodes that vote, but hand over the leadership if they are elected',
  },
  nonVoters: {
    type: parsedByJob({ type: ['string', 'object'] }),
    flag: '--non-voters <name=n,...>',
    help: 'additional nodes that receive the log, but do not vote',
  },
  candidates: {
    type: regionList,
    flag: '--candidates <regions>',
    help: 'the regions that --place may choose (default: all)',
  },
  clientsIn: {
    type: regionList,
    flag: '--clients-in <regions>',
    help: 'where the clients are, with optional weights: Frankfurt=3,Tokyo=1 (default: spread evenly over the regions in use. With --place, spread evenly over the candidate regions)',
  },
  rate: {
    type: decimal(0.001, 100_000_000),
    flag: '--rate <n>',
    help: 'also measure the latency at this many requests per second',
    inScenario: true,
  },
  cores: {
    type: wholeNumber(1, 64),
    flag: '--cores <n>',
    help: 'number of cores that each node uses for signatures (default: 1)',
  },
  leader: {
    type: text,
    flag: '--leader <region>',
    help: 'the region of a stable leader (default: the region that gives the lowest mean latency)',
  },
  requestSize: {
    type: text,
    flag: '--request-size <size>',
    help: 'size of a write, such as 4kB (default: 512B)',
    inScenario: true,
  },
  reads: {
    type: { ...likeSetting<number>('reads', { type: 'number' }), format: asPercentage },
    flag: '--reads <share>',
    help: 'share of requests that are reads, such as 90% (default: 0)',
    inScenario: true,
  },
  readFrom: {
    type: oneOf(['quorum', 'lease', 'nearest']),
    flag: '--read-from <how>',
    help: 'how reads are served. With quorum (the default, unless a named system has another), the leader asks a quorum. With lease, the leader answers at once. With nearest, the nearest replica answers, and its answer may be stale',
  },
  bandwidth: {
    type: text,
    flag: '--bandwidth <rate>',
    help: 'each node’s bandwidth, such as 100Mbit (default: the network’s bandwidth, or 1Gbit if the network does not specify one)',
    inScenario: true,
  },
  disk: {
    type: likeSetting<string>('disk', text.shape),
    flag: '--disk <time|none>',
    help: 'duration of one fsync, such as 2ms, or none (default: 0.2ms)',
    inScenario: true,
  },
  parameters: {
    type: likeSetting<{ readonly [name: string]: number }>('parameters', { type: 'object' }),
    flag: '--param <name=value>',
    help: 'set a parameter for every protocol that has it. To set it for one protocol only, write pbft.maxBatch=256 (repeatable)',
    inScenario: true,
  },
  seed: {
    type: wholeNumber(),
    flag: '--seed <s>',
    help: 'random seed (default: 1)',
    inScenario: true,
  },
  clients: {
    type: clientCounts,
    flag: '--clients <list>',
    help: 'client counts at which to measure throughput (default: enough clients to saturate each protocol)',
  },
  risk: {
    type: shareUpTo(1),
    flag: '--risk <share>',
    help: 'a block counts as final once the probability of a reorg is at most this (default: 0.1%)',
  },
  attackerShare: {
    type: shareUpTo(0.5),
    flag: '--attacker <share>',
    help: 'the attacker’s share of the hash power or stake, for computing the probability of a reorg (default: 10%)',
  },
} as const satisfies TableOf<ComparisonSettings, { readonly inScenario?: true }>

/** The options that a scenario file may give, because it has settings of the same names. */
export const optionsInScenario: readonly string[] = Object.entries(comparisonOptions)
  .filter(([, entry]) => 'inScenario' in entry)
  .map(([name]) => name)
