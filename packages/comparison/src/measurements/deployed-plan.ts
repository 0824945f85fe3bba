import type { Micros, NodeId } from '@quorate/protocol-api'
import type { OfferedLoad } from '@quorate/protocol-api/contract/tuning'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { type Scenario, ScenarioError } from '@quorate/simulator/experiments/scenario/scenario'
import type { NetworkProfile } from '@quorate/simulator/simulation/network/profiles'
import { formatRegions, parseRegions } from '@quorate/simulator/simulation/network/regions'
import { defaultDelayBound } from '@quorate/simulator/simulation/network/synchrony'
import { cycleOf } from './client-regions.ts'
import { deployedNodeClass } from './deployed-raft.ts'
import {
  costsOn,
  type Deployment,
  jitterOf,
  learnerParametersOf,
  signatureBytes,
} from './deployment.ts'
import { nearestReplicaIn } from './nearest-replica.ts'
import { electedMicrosOf, hasStableLeader } from './placed-leader.ts'
import { withSmallerRequests } from './scaled-plan.ts'

/**
 * The plan of one run of a deployment. Start it with `startRun`. If the protocol has a stable leader, the
 * key-value clients start once it is elected, at `plan.clientSettings.startMicros`.
 * @param run the settings of this run. The user's parameters take precedence over its own. Additional
 * nodes go to the region of the last node.
 * @param batchRequests the default timeouts leave time to send, verify and write this many requests
 */
export function deployedPlan(
  deployment: Deployment,
  run: Partial<Scenario>,
  batchRequests = 1,
): Plan {
  return withSmallerRequests(fullSizePlan(deployment, run, batchRequests))
}

/** The same plan before it is scaled down, with the sizes and parameters that the user is told. */
export function fullSizePlan(
  deployment: Deployment,
  run: Partial<Scenario>,
  batchRequests = 1,
): Plan {
  const { protocol, requestBytes, readShare, readFrom, clients, cores } = deployment
  const nodes = run.nodes ?? deployment.scenario.nodes
  const isLog = protocol.shape === 'log'
  const scenario = {
    ...withNodes(deployment.scenario, nodes),
    ...(isLog && { requestSize: `${requestBytes}B`, reads: readShare }),
    ...run,
    parameters: {
      ...run.parameters,
      ...learnerParametersOf(deployment),
      ...deployment.scenario.parameters,
    },
  }
  const planned = planOf(scenario)
  const costs = costsOn(cores, planned.costs)
  const first = { ...planned, costs }
  const plan: Plan = {
    ...(isLog ? withTimeouts(deployment, first, batchRequests) : first),
    network: placedNetwork(deployment, first.network, nodes),
    node: deployedNodeClass(first.node, deployment),
    signatureBytes,
    costs,
  }
  const start = hasStableLeader(protocol)
    ? { startMicros: electedMicrosOf(plan), firstNodeOf: () => 0 }
    : { firstNodeOf: (client: number) => spreadEvenly(client, clients.length, nodes) }
  const reads = {
    leaseShare: readFrom === 'lease' ? 1 : 0,
    ...(readFrom === 'nearest' && { readNodeOf: nearestReplicaIn(deployment, plan.network) }),
  }
  return { ...plan, clientSettings: { ...reads, ...start } }
}

/** The default timeouts follow from the network's delays at most. This adds the time that a node is busy. */
function withTimeouts(deployment: Deployment, plan: Plan, requests: number): Plan {
  const { protocol, mutant, scenario, nodes, network } = plan
  const given = { ...mutant?.parameters, ...scenario.parameters }
  const boundMicros = defaultDelayBound(network) + busyMicros(deployment, plan, requests)
  const tuned = Object.entries(
    tuningOf(deployment, plan, { clients: requests, pipelined: requests, perSecond: 0 }),
  )
  const parameters = {
    ...protocol.defaultParameters?.(nodes, boundMicros, given),
    ...Object.fromEntries(
      tuned.filter(([name]) => plan.node.schema.parameters[name]?.unit === 'ms'),
    ),
    ...given,
  }
  try {
    return planOf({ ...scenario, parameters })
  } catch (error) {
    // They are out of range, or contradict a timeout that the user gave.
    if (error instanceof ScenarioError) return plan
    throw error
  }
}

/** The protocol's parameters for a load, within their ranges, apart from those that the user gave. */
export function tuningOf(
  deployment: Deployment,
  plan: Plan,
  offered: Pick<OfferedLoad, 'clients' | 'pipelined' | 'perSecond'>,
) {
  const { protocol, requestBytes, scenario } = deployment
  const { nodes, network, mutant, node } = plan
  const roundTripMs = Math.ceil(defaultDelayBound(network) / 2_000)
  const queueingMs = Math.ceil(busyMicros(deployment, plan, offered.clients) / 1_000)
  const load = { ...offered, requestBytes, nodes, roundTripMs, queueingMs }
  const tuned = protocol.tuning?.(load) ?? {}
  const given = { ...mutant?.parameters, ...scenario.parameters }
  const entries = Object.entries(tuned).flatMap(([name, value]): [string, number][] => {
    const { minimum = value, maximum = value } = node.schema.parameters[name] ?? {}
    return Object.hasOwn(given, name) ? [] : [[name, Math.min(maximum, Math.max(minimum, value))]]
  })
  return Object.fromEntries(entries)
}

/** Real clients pick a node at random. This gives each node the same share of every region's clients. */
function spreadEvenly(client: number, regions: number, nodes: number): NodeId {
  return (Math.floor(client / regions) + (client % regions)) % nodes
}

/** How long a node takes to send this many requests to all others, and another to verify and write them. */
export function busyMicros(
  { protocol, requestBytes, bitsPerSecond }: Deployment,
  { nodes, costs, disk, requestBytes: plannedBytes = requestBytes }: Plan,
  requests: number,
): Micros {
  const signs = protocol.clients?.signs ?? false
  const bytes = requests * (requestBytes + (signs ? signatureBytes : 0))
  const sendMicros = (bytes * (nodes - 1) * 8_000_000) / bitsPerSecond
  const cpuMicros = requests * (costs.messageMicros + (signs ? costs.verifyMicros : 0))
  // A record may just miss an fsync, and wait for the next.
  const syncMicros = 2 * disk.syncMicros * (1 + disk.syncJitter)
  const writeMicros = (requests * plannedBytes * 1_000_000) / disk.bytesPerSecond
  return Math.ceil(sendMicros + cpuMicros + syncMicros + writeMicros)
}

function withNodes(scenario: Deployment['scenario'], nodes: number): Scenario {
  if (scenario.regions === undefined) return { ...scenario, nodes }
  // Only the total matters, since `placedNetwork` replaces the placement. A region with only clients may lack measurements.
  const given = parseRegions(scenario.regions)
  const first = given.find((one) => one.nodes > 0)
  const counts = given.map((one) => ({ region: one.region, nodes: one === first ? nodes : 0 }))
  return { ...scenario, nodes, regions: formatRegions(counts) }
}

function placedNetwork(
  { scenario, regionOfNode: placed, clients }: Deployment,
  network: NetworkProfile,
  nodes: number,
): NetworkProfile {
  const regionOfNode = Array.from(
    { length: nodes },
    (_, node) => placed[node] ?? placed.at(-1) ?? 0,
  )
  const jitter = jitterOf(scenario)
  const latency = network.latency.map((row) =>
    row.map((model) => (model.kind === 'measured' ? { ...model, jitter } : model)),
  )
  return {
    ...network,
    latency,
    placement: { kind: 'listed', regionOfNode, regionOfClient: cycleOf(clients) },
  }
}
