import { Agreement } from '../../checkers/agreement.ts'
import { BatchedStateMachineSafety } from '../../checkers/batched-state-machine-safety.ts'
import {
  Chains,
  FinalisedBlocksAgree,
  HeadExtendsFinalised,
} from '../../checkers/chain/finalised-blocks.ts'
import { TrueReceipts } from '../../checkers/chain/true-receipts.ts'
import { ExactlyOnce } from '../../checkers/exactly-once.ts'
import { Integrity } from '../../checkers/integrity.ts'
import { PrefixOrder } from '../../checkers/prefix-order.ts'
import { ProposedValue } from '../../checkers/proposed-value.ts'
import { meaningOf } from '../../checkers/request-meaning.ts'
import { SentRequests } from '../../checkers/sent-requests.ts'
import {
  type PropertyName,
  type StandardProperty,
  standardProperties,
  standardPropertiesOf,
} from '../../checkers/standard-properties.ts'
import { StateMachineSafety } from '../../checkers/state-machine-safety.ts'
import { StoreCheckers } from '../../checkers/store/store-checkers.ts'
import { isNameOf } from '../../model/display-name.ts'
import type { Checker, Protocol } from '../../model/index.ts'
import { defaultDelayBound } from '../../simulator/network/synchrony.ts'
import { hostProperties } from '../../simulator/observers.ts'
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

/** The standard properties of a run. Clients demand their answers from a protocol of any shape. */
export function standardPropertiesIn({ protocol, workload }: Plan): StandardProperty[] {
  const declared = standardPropertiesOf(protocol)
  const ofClients = standardProperties.filter(
    ({ name, shape }) =>
      shape === 'log' &&
      (name === 'linearizability' || name === 'progress') &&
      !declared.some((one) => one.name === name),
  )
  const needsNoProposal = protocol.node.schema.command.kinds.length === 0
  return [...declared, ...ofClients].filter(
    ({ name }) =>
      (name === 'termination' && needsNoProposal) ||
      (workloadsOf[name]?.includes(workload) ?? true),
  )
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
  const nodes = Array.from({ length: plan.nodes }, (_, node) => node)
  const context = {
    nodes,
    parameters: plan.parameters,
    stakes: plan.stakes,
    honestClass: plan.protocol.node,
    byzantine: new Set(plan.byzantine.keys()),
    boundMicros: defaultDelayBound(plan.network),
    hasLastingFaults: hasLastingFaults(plan),
  }
  const own = plan.protocol.checkers(withSettledMicros(context, settled))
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
      return validityOf(plan, clients)
    case 'agreement':
      return new Agreement()
    case 'integrity':
      return new Integrity()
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
    case 'receipts are true':
      return new TrueReceipts(protocol, chains)
  }
}

function validityOf(plan: Plan, clients: Clients | undefined): Checker {
  const { protocol, byzantine } = plan
  if (protocol.shape === 'log') {
    const senders = byzantine.size === 0 || protocol.clients?.signs ? clients?.keyValue : undefined
    const endpoints = clientsOf(plan)
    return new SentRequests((request) => senders?.wasSent(request, endpoints))
  }
  return new ProposedValue((command) => {
    const { kind, body } = meaningOf(protocol, command)
    return kind === 'propose' ? body : undefined
  })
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
  return [...new Set([...checked, ...standard, ...Object.values(hostProperties)])]
}

/** Whether a scenario checks this property. One that names no properties checks all. */
export function isSelected(
  { scenario: { properties = [] }, protocol }: Pick<Plan, 'scenario' | 'protocol'>,
  property: string,
): boolean {
  return properties.length === 0 || properties.some((name) => isNameOf(protocol, property, name))
}
