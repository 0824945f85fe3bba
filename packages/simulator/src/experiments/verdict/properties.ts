import { BatchedStateMachineSafety } from '@quorate/properties/batched-state-machine-safety'
import {
  Chains,
  FinalisedBlocksAgree,
  HeadExtendsFinalised,
} from '@quorate/properties/chain/finalised-blocks'
import { ValidReceipts } from '@quorate/properties/chain/valid-receipts'
import { ExactlyOnce } from '@quorate/properties/exactly-once'
import { PrefixOrder } from '@quorate/properties/prefix-order'
import { SentRequests } from '@quorate/properties/sent-requests'
import { decisionChecker, proposalsBy } from '@quorate/properties/specification/decision-monitors'
import { goalsOf } from '@quorate/properties/specification/goals'
import { MonitorChecker } from '@quorate/properties/specification/monitor-checker'
import { hasOnlyOwnCommands } from '@quorate/properties/specification/own-commands'
import {
  type PropertyName,
  type StandardProperty,
  standardPropertiesOf,
} from '@quorate/properties/standard-properties'
import { StateMachineSafety } from '@quorate/properties/state-machine-safety'
import { StoreCheckers } from '@quorate/properties/store/store-checkers'
import type { Checker, Protocol } from '@quorate/protocol-api'
import type { CheckerContext } from '@quorate/protocol-api/contract/checker'
import { minedChains } from '@quorate/user-chains/pace/mined-chains'
import { paceProperty } from '@quorate/user-chains/pace/pace-limit'
import { defaultDelayBound } from '../../simulation/network/synchrony.ts'
import { hostProperties } from '../../simulation/observers.ts'
import { type Clients, clientsOf } from '../clients/clients.ts'
import { lateProperty } from '../late-property.ts'
import { faultsEndOf } from '../plan/derived-settings.ts'
import type { Plan } from '../plan/plan.ts'

const withSettledMicros = lateProperty('settledMicros')

/** The properties that only the clients of some workloads can test. */
const workloadsOf: { readonly [name in StandardProperty['name']]?: readonly Plan['workload'][] } = {
  termination: ['proposals'],
  linearizability: ['key-value'],
  progress: ['key-value', 'store', 'transactions'],
  'replicas catch up': ['key-value'],
}

/** The standard properties of a run. */
export function standardPropertiesIn({ protocol, workload }: Plan): StandardProperty[] {
  return standardPropertiesOf(protocol).filter(({ name }) => {
    if (name === 'termination' && protocol.node.schema.command.kinds.length === 0) return true
    if (workload !== 'commands' || !workloadsOf[name])
      return workloadsOf[name]?.includes(workload) ?? true
    if (name === 'termination') return hasOnlyOwnCommands(protocol)
    // Without a model, a command need not have a result.
    return protocol.model !== undefined && (name === 'linearizability' || name === 'progress')
  })
}

/**
 * The checkers of a run: the protocol's own, those of its standard safety properties, and those of the store.
 * @param settled returns the time at which the faults are over, which is certain only when the run ends
 */
export function propertiesOf(
  plan: Plan,
  settled = () => faultsEndOf(plan),
  clients?: Clients,
  chains = chainsOf(plan),
): Checker[] {
  const context = {
    ...membersOf(plan),
    parameters: plan.parameters,
    stakes: plan.stakes,
    honestClass: plan.protocol.node,
    boundMicros: defaultDelayBound(plan.network),
    hasLastingFaults: hasLastingFaults(plan),
  }
  const { monitors = [] } = plan.protocol
  const own = [
    ...plan.protocol.checkers(withSettledMicros(context, settled)),
    ...monitors.map((monitor) => new MonitorChecker(monitor, plan.protocol, context)),
  ]
  const standard = standardPropertiesIn(plan).flatMap((row) =>
    row.kind === 'safety' ? checkerOf(row.name, plan, clients, chains as Chains) : [],
  )
  if (plan.workload !== 'store') return [...own, ...standard]
  const store = clients?.store?.checkers ?? new StoreCheckers(plan.variedRequests)
  return [...own, ...standard, ...store.all]
}

function checkerOf(
  name: PropertyName<'safety'>,
  plan: Plan,
  clients: Clients | undefined,
  chains: Chains,
): Checker | [] {
  const { protocol } = plan
  switch (name) {
    case 'validity':
    case 'agreement':
    case 'integrity':
    case 'replies match the decision':
      if (protocol.shape === 'log') return sentRequestsOf(plan, clients)
      return decisionChecker(name, proposalsBy(protocol))
    case 'state-machine safety':
      return stateMachineSafetyOf(protocol)
    case 'prefix order':
      return new PrefixOrder()
    case 'exactly once':
      return new ExactlyOnce()
    case 'linearizability':
      // `ClientHistoryCheck` decides it from what the clients saw.
      return []
    case 'finalised blocks agree':
      return new FinalisedBlocksAgree(chains)
    case 'the head extends the finalised block':
      return new HeadExtendsFinalised(chains)
    case 'receipts are valid':
      return new ValidReceipts(protocol, chains)
  }
}

function sentRequestsOf(plan: Plan, clients: Clients | undefined): Checker {
  const { protocol, byzantine } = plan
  const senders = byzantine.size === 0 || protocol.clients?.signs ? clients?.keyValue : undefined
  const endpoints = clientsOf(plan)
  return new SentRequests((request) => senders?.wasSent(request, endpoints))
}

/** The nodes of a run, as monitors and goals know them. */
export function membersOf({ nodes, byzantine }: Plan): Pick<CheckerContext, 'nodes' | 'byzantine'> {
  return {
    nodes: Array.from({ length: nodes }, (_, node) => node),
    byzantine: new Set(byzantine.keys()),
  }
}

/** The observer that the properties of a chain read. Undefined for other shapes. */
export function chainsOf({ protocol }: Plan): Chains | undefined {
  return protocol.shape === 'chain' ? new Chains() : undefined
}

/** Chaos heals every fault. Without chaos, a fault that has no duration may never end. */
function hasLastingFaults(plan: Plan): boolean {
  if (plan.steps || plan.synchrony.kind === 'asynchronous') return true
  const faults = [
    ...(plan.chaos ? [] : plan.faults),
    ...plan.timedInterventions,
    ...plan.interventions.map(({ fault }) => fault),
  ]
  return faults.some(({ forMicros }) => forMicros === undefined)
}

function stateMachineSafetyOf(protocol: Protocol): Checker {
  const executedBy = protocol.executedBatches?.bind(protocol)
  return executedBy ? new BatchedStateMachineSafety(executedBy) : new StateMachineSafety()
}

/** The names of all the properties that a run of this plan may report. */
export function propertiesKnown(plan: Plan): string[] {
  const checked = propertiesOf(plan).map(({ property }) => property)
  const standard = standardPropertiesIn(plan).map(({ name }) => name)
  const goals = goalsOf(plan.protocol).map(({ property }) => property)
  const pace = minedChains.has(plan.protocol.node) ? [paceProperty] : []
  return [
    ...new Set([...checked, ...pace, ...standard, ...goals, ...Object.values(hostProperties)]),
  ]
}

/** Whether a scenario checks this property. One that names no properties checks all. */
export function isSelected(
  { scenario: { properties = [] } }: Pick<Plan, 'scenario'>,
  property: string,
): boolean {
  return properties.length === 0 || properties.includes(property)
}
