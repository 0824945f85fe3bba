import { didYouMean } from '@quorate/primitives/nearest-name'
import type { Protocol } from '@quorate/protocol-api'
import { variantNamed } from '@quorate/protocols/catalogue'
import { ScenarioError, within } from '@quorate/simulator/experiments/scenario/scenario'
import { placementProblemOf } from '../placement/placement-problem.ts'
import { checkRoles } from './check-roles.ts'
import type { ComparisonSettings } from './comparison-settings.ts'
import { fullSizePlan } from './deployed-plan.ts'
import {
  type Deployment,
  deploymentOf,
  parametersFor,
  votingNodesOf,
  withLeaderIn,
} from './deployment.ts'
import { hasStableLeader } from './placed-leader.ts'
import { zonesOf } from './zones.ts'

/** An all-to-all protocol sends a million messages per request at this size. */
const maxNodes = 1_000

/**
 * Checks that these protocols can be compared, before anything runs.
 * @throws ScenarioError with a one-line message that says what is wrong, and how to fix it
 */
export function checkComparison(settings: ComparisonSettings): void {
  const { protocols, leader } = settings
  if (protocols.length === 0)
    throw new ScenarioError('nothing to compare: name protocols, such as raft and pbft')
  const twice = protocols.find((name, i) => protocols.indexOf(name) !== i)
  if (twice !== undefined) throw new ScenarioError(`'${twice}' is named twice: name it once`)
  zonesOf(settings)
  checkRoles(settings)
  if (settings.place !== undefined) return checkPlaced(settings, settings.place)
  if (settings.candidates !== undefined)
    throw new ScenarioError('candidates: they have no effect without --place N: add it')
  const deployments = protocols.map((name) => checked(deploymentOf(name, settings)))
  checkParametersApply(settings)
  if (leader === undefined) return
  const led = deployments.find(({ protocol }) => hasStableLeader(protocol))
  if (!led)
    throw new ScenarioError(
      'leader: none of these protocols has a stable leader, as raft, multi-paxos and pbft do: leave it out',
    )
  within('leader: ', () => withLeaderIn(led, leader))
}

function checkPlaced(settings: ComparisonSettings, nodes: number): void {
  const { regions, candidates } = placementProblemOf(settings, nodes)
  // The other settings can be checked on any placement.
  const anywhere = { [regions[candidates[0] as number] as string]: nodes }
  checkComparison({
    ...settings,
    place: undefined,
    candidates: undefined,
    clientsIn: undefined,
    regions: anywhere,
  })
}

/** Why a protocol cannot be compared on this many nodes; undefined if it can. */
export function misfitOf({ title, resilience }: Protocol, nodes: number): string | undefined {
  return resilience.maximumFaulty(nodes) < 1
    ? `${title} (${resilience.bound}) tolerates no fault among ${nodes} nodes`
    : undefined
}

function checked(deployment: Deployment): Deployment {
  const { title, shape, name } = deployment.protocol
  const { nodes } = deployment.scenario
  if (shape !== 'log' && shape !== 'chain')
    throw new ScenarioError(
      `${title} cannot be compared: it does not replicate a log; ${name === 'paxos' ? 'multi-paxos does' : 'quorate list shows the protocols that do'}`,
    )
  const voting = votingNodesOf(deployment)
  const misfit = misfitOf(deployment.protocol, voting)
  if (misfit && voting < nodes)
    throw new ScenarioError(`${misfit}, and non-voters do not count: add voters or a witness`)
  if (misfit) throw new ScenarioError(`${misfit}: compare with more, or name other protocols`)
  if (nodes > maxNodes)
    throw new ScenarioError(`${nodes} nodes are too many to compare: use at most ${maxNodes}`)
  if (shape === 'log') fullSizePlan(deployment, {})
  return deployment
}

function checkParametersApply(settings: ComparisonSettings): void {
  const { protocols, parameters = {} } = settings
  for (const [name, value] of Object.entries(parameters)) {
    const alone = { ...settings, parameters: Object.fromEntries([[name, value]]) }
    if (protocols.some((protocol) => Object.keys(parametersFor(protocol, alone)).length > 0))
      continue
    const known = protocols.flatMap((protocol) =>
      Object.keys(variantNamed(protocol).node.schema.parameters),
    )
    throw new ScenarioError(
      `none of ${protocols.join(', ')} has the parameter '${name}': quorate list PROTOCOL shows a protocol's parameters${didYouMean(name, known)}`,
    )
  }
}
