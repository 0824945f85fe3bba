import type { NodeId, Protocol } from '@quorate/protocol-api'
import { variantNamed } from '@quorate/protocols/catalogue'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import { wholeNetworkOf } from '@quorate/simulator/experiments/plan/plan-network'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { type Scenario, within } from '@quorate/simulator/experiments/scenario/scenario'
import { regionNamed } from '@quorate/simulator/simulation/network/region-name'
import {
  formatRegions,
  parseRegions,
  type RegionCount,
  totalNodes,
} from '@quorate/simulator/simulation/network/regions'
import type { Costs } from '@quorate/simulator/simulation/node/costs'
import { parseRequestSize } from '@quorate/simulator/simulation/sizes'
import { type ClientShare, parseRegionList } from './client-regions.ts'
import {
  type ComparisonSettings,
  defaultBandwidth,
  defaultRequestSize,
} from './comparison-settings.ts'
import { networkInUse } from './network-in-use.ts'
import { zonesOf } from './zones.ts'

/** The size of an Ed25519 signature. */
export const signatureBytes = 64

/**
 * The share of a latency that varies, unless the network's file gives it. The simulator's default is higher,
 * to reorder messages. With it, a quorum's fastest members would answer sooner than the table says.
 */
const defaultJitter = 0.01

/** Only a `voter` keeps the leadership. A `witness` votes too, and a `non-voter` only gets the log. */
export type Role = 'voter' | 'witness' | 'non-voter'

/** One protocol on the nodes, the network and the load of a comparison. All its runs share these. */
export interface Deployment {
  readonly protocol: Protocol
  /** The settings that every run has. Its parameters are those that the user gave for this protocol. */
  readonly scenario: Scenario & Pick<ComparisonSettings, 'nodes' | 'network' | 'seed'>
  readonly regions: readonly string[]
  /** The regions that have clients, by their index into `regions`, in ascending order. */
  readonly clients: readonly ClientShare[]
  readonly cores: number
  /** Each node's index into `regions`. */
  readonly regionOfNode: readonly number[]
  /** The voters come first, then the witnesses, then the non-voters, since Raft's learners are its last nodes. */
  readonly roleOfNode: readonly Role[]
  readonly requestBytes: number
  readonly readShare: number
  readonly readFrom: NonNullable<ComparisonSettings['readFrom']>
  /** The bandwidth of the slowest node. */
  readonly bitsPerSecond: number
}

/** @throws ScenarioError with a one-line message that says what is wrong, and how to fix it */
export function deploymentOf(name: string, settings: ComparisonSettings): Deployment {
  const { network, seed, disk, requestSize = defaultRequestSize } = settings
  const parameters = parametersFor(name, settings)
  const groups = nodeGroupsOf(name, settings)
  const regions = groups && regionsInUse(name, settings, groups)
  const given = {
    protocol: name,
    ...(regions === undefined ? { nodes: settings.nodes } : { regions }),
    network: regions === undefined ? network : networkInUse(network, regions),
    seed,
    ...(disk !== undefined && { disk }),
    parameters,
  }
  const isUnlimited = !planOf(given).network.uploadBitsPerSecond.every(Number.isFinite)
  const { bandwidth = isUnlimited ? defaultBandwidth : undefined } = settings
  const scenario = { ...given, ...(bandwidth !== undefined && { bandwidth }) }
  const plan = planOf({ ...scenario, workload: 'none' })
  const { regionOfNode, roleOfNode } = nodesOf(plan, groups)
  const { nodeBitsPerSecond, uploadBitsPerSecond } = plan.network
  const slowest = (min: number, region: number) =>
    Math.min(min, uploadBitsPerSecond[region] as number)
  return {
    protocol: plan.protocol,
    scenario: { ...scenario, nodes: plan.nodes },
    regions: plan.network.regions,
    clients: within('clientsIn: ', () => clientsOf(plan.network.regions, settings, groups)),
    cores: settings.cores ?? 1,
    regionOfNode,
    roleOfNode,
    requestBytes: within('requestSize: ', () => parseRequestSize(requestSize)),
    readShare: settings.reads ?? 0,
    readFrom: settings.readFrom ?? 'quorum',
    bitsPerSecond: nodeBitsPerSecond ?? regionOfNode.reduce(slowest, Number.POSITIVE_INFINITY),
  }
}

/** The nodes that have one role in one region. */
interface NodeGroup extends RegionCount {
  readonly role: Role
}

const settingOfRole = [
  ['voter', 'regions'],
  ['witness', 'witnesses'],
  ['non-voter', 'nonVoters'],
] as const

/**
 * The groups by role, and then in the alphabetical order of their regions. The order in which they were typed would
 * decide whose turn it is to lead, and which nodes the faults hit. Undefined if the network places the nodes.
 */
function nodeGroupsOf(name: string, settings: ComparisonSettings): NodeGroup[] | undefined {
  if (settings.regions === undefined) return undefined
  const all = allRegionsOf(name, settings)
  return settingOfRole.flatMap(([role, key]) => {
    const given = settings[key]
    if (given === undefined) return []
    return within(`${key}: `, () => {
      const counts = parseRegions(given)
      const names = counts.map(({ region }) => all[regionNamed(all, region)] as string)
      const twice = names.find((region, i) => names.indexOf(region) !== i)
      if (twice !== undefined) throw new RangeError(`'${twice}' is named twice: name it once`)
      return counts
        .map(({ nodes }, i) => ({ region: names[i] as string, nodes, role }))
        .sort((one, other) => (one.region < other.region ? -1 : 1))
    })
  })
}

function allRegionsOf(name: string, { network }: ComparisonSettings): readonly string[] {
  return wholeNetworkOf({ protocol: name, network }, variantNamed(name).protocol).regions
}

/** The regions with nodes or clients, in alphabetical order, as the setting `regions` of a scenario. */
function regionsInUse(
  name: string,
  settings: ComparisonSettings,
  groups: readonly NodeGroup[],
): string {
  const { clientsIn } = settings
  const all = allRegionsOf(name, settings)
  const ofClients =
    clientsIn === undefined
      ? []
      : within('clientsIn: ', () => parseRegionList(clientsIn, all, zonesOf(settings)))
  const names = new Set([
    ...groups.map(({ region }) => region),
    ...ofClients.map(({ region }) => all[region] as string),
  ])
  const nodesThere = (region: string) => totalNodes(groups.filter((one) => one.region === region))
  return formatRegions([...names].sort().map((region) => ({ region, nodes: nodesThere(region) })))
}

function nodesOf(
  plan: Plan,
  groups: readonly NodeGroup[] | undefined,
): Pick<Deployment, 'regionOfNode' | 'roleOfNode'> {
  if (groups) {
    const nodes = groups.flatMap((group) => new Array<NodeGroup>(group.nodes).fill(group))
    return {
      regionOfNode: nodes.map(({ region }) => plan.network.regions.indexOf(region)),
      roleOfNode: nodes.map(({ role }) => role),
    }
  }
  const { network: links } = new Experiment(plan).world
  const regionOfNode = Array.from({ length: plan.nodes }, (_, node) => links.regionOf(node))
  return { regionOfNode, roleOfNode: regionOfNode.map(() => 'voter') }
}

/** By default the clients are in every region, except those that are there only for a witness. */
function clientsOf(
  regions: readonly string[],
  settings: ComparisonSettings,
  groups: readonly NodeGroup[] | undefined,
): ClientShare[] {
  const { clientsIn } = settings
  if (clientsIn !== undefined)
    return parseRegionList(clientsIn, regions, zonesOf(settings)).sort(
      (one, other) => one.region - other.region,
    )
  const served = [...regions.keys()].filter(
    (i) => groups?.some(({ region, role }) => region === regions[i] && role !== 'witness') ?? true,
  )
  return served.map((region) => ({ region, share: 1 / served.length }))
}

/** A request can cost a message for each pair of nodes. So a larger cluster gets fewer of them, but at least `min`. */
export function sampleSize({ scenario: { nodes } }: Deployment, full: number, min: number): number {
  return Math.min(
    full,
    Math.max(min, Math.round((full * fullSampleNodes * fullSampleNodes) / (nodes * nodes))),
  )
}

const fullSampleNodes = 10

/** Such a cluster gets fewer runs: one seed for a gap, and a coarser load curve. */
export function isLarge({ scenario }: Deployment): boolean {
  return scenario.nodes > 2 * fullSampleNodes
}

export function clientRegionsOf({ regions, clients }: Deployment): string[] {
  return clients.map(({ region }) => regions[region] as string)
}

/** The same number of clients in each region that has any, so that each has enough for a median. */
export function withEvenClients(deployment: Deployment): Deployment {
  const { clients } = deployment
  return {
    ...deployment,
    clients: clients.map(({ region }) => ({ region, share: 1 / clients.length })),
  }
}

/** Verifying and signing spread over the cores. The protocol's own steps do not. */
export function costsOn(cores: number, costs: Costs): Costs {
  return {
    ...costs,
    signMicros: costs.signMicros / cores,
    verifyMicros: costs.verifyMicros / cores,
  }
}

/** The given parameters that apply to a protocol. One that names the protocol takes precedence. */
export function parametersFor(name: string, { parameters = {} }: ComparisonSettings) {
  const { node, protocol } = within('', () => variantNamed(name))
  const entries = Object.entries(parameters)
  const general = entries.filter(([key]) => Object.hasOwn(node.schema.parameters, key))
  const own = entries.flatMap(([key, value]): [string, number][] => {
    const dot = key.lastIndexOf('.')
    const isOwn = dot > 0 && [name, protocol.name].includes(key.slice(0, dot))
    return isOwn ? [[key.slice(dot + 1), value]] : []
  })
  return Object.fromEntries([...general, ...own])
}

/** The number of voters and witnesses. They are the first nodes. */
export function votingNodesOf({ roleOfNode }: Deployment): number {
  return roleOfNode.filter((role) => role !== 'non-voter').length
}

/** Raft's parameters that make the non-voters learners. Empty if all nodes vote. */
export function learnerParametersOf(deployment: Deployment): { [name: string]: number } {
  const initialVoters = votingNodesOf(deployment)
  const initialLearners = deployment.roleOfNode.length - initialVoters
  return initialLearners === 0 ? {} : { initialVoters, initialLearners }
}

/** The regions in which a stable leader can be, by their index. */
export function leaderRegionsOf({ regionOfNode, roleOfNode }: Deployment): number[] {
  return [...new Set(regionOfNode.filter((_, node) => roleOfNode[node] === 'voter'))]
}

/**
 * Renumbers the nodes so that node 0, which `startRun` makes the leader, is a voter in this region. Only voters change
 * their numbers.
 * @throws RangeError for a region that is unknown or has no voter
 */
export function withLeaderIn(deployment: Deployment, region: string): Deployment {
  const { regions, regionOfNode, roleOfNode } = deployment
  const index = regionNamed(regions, region)
  const first = regionOfNode.indexOf(index)
  if (first === -1)
    throw new RangeError(`${regions[index]} has no node: choose a region that has one`)
  const voters = roleOfNode.lastIndexOf('voter') + 1
  if (first >= voters)
    throw new RangeError(
      `${regions[index]} has no voter, and a ${roleOfNode[first]} cannot be the leader: choose a region that has a voter`,
    )
  const renumbered = [
    ...regionOfNode.slice(first, voters),
    ...regionOfNode.slice(0, first),
    ...regionOfNode.slice(voters),
  ]
  return { ...deployment, regionOfNode: renumbered }
}

export function jitterOf({ network }: Scenario): number {
  return (typeof network === 'object' ? (network.jitter as number) : undefined) ?? defaultJitter
}

export function nodesIn({ regionOfNode }: Deployment, region: number): NodeId[] {
  return [...regionOfNode.keys()].filter((node) => regionOfNode[node] === region)
}
