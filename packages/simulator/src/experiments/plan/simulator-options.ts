import type { Checker } from '@quorate/protocol-api'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import { KeyValueStore } from '@quorate/state-machines/key-value-store'
import { SharedCommands } from '@quorate/state-machines/shared-commands'
import type { OnContent, SentMessage } from '../../simulation/causes.ts'
import { definitionOf } from '../../simulation/faults/fault-table.ts'
import type { SimulatorOptions } from '../../simulation/simulator.ts'
import { Schedule } from '../../simulation/steps/schedule.ts'
import { clientsOf } from '../clients/clients.ts'
import { isSubmission } from '../scenario/request-spec.ts'
import { storeServerOf } from '../store/store-server.mutants.ts'
import {
  actionsOf,
  clockDriftPpmOf,
  hashesPerSecondOf,
  reachesMessages,
} from './derived-settings.ts'
import type { Plan } from './plan.ts'

/** Options that select what an `Experiment` records and verifies, and that limit the number of client operations. */
export interface ExperimentOptions {
  /** Records every event, for a trace file or a diagram. */
  readonly recordTrace?: boolean
  /**
   * For each event that receives a message, records which event sent that message. The run's causal order is built from
   * this.
   */
  readonly recordCauses?: boolean
  /** Records every message and request, so that the run can be turned into a list of steps. */
  readonly recordSendings?: boolean
  /**
   * Called for each event, and is passed the message, command or reply that the event received. It is also called for
   * each fault. Needs `recordCauses`.
   */
  readonly onContent?: OnContent
  /** Called for every message between nodes, at the moment when the message leaves its sender. Needs `recordCauses`. */
  readonly onTaken?: (taken: SentMessage) => void
  /** @internal Notes the witnesses and `sometimes` conditions that the run reaches. */
  readonly collectEvidence?: boolean
  /** @internal They see the run as its checkers do, but have no part in its verdict. */
  readonly observers?: readonly Checker[]
  /** Ends the run after this many client operations (default: 6,000,000). */
  readonly maxOperations?: number
  /** Verifies after every step that replaying a node's records through `apply` gives the node's durable fields. */
  readonly verifyFold?: boolean
  /** If false, the protocol's class handles every message. The run is the same, but slower. */
  readonly fastPath?: boolean
  /**
   * If false, the simulator does not check whether messages and states contain data that their schema does not declare.
   */
  readonly checksSchema?: boolean
}

/** The options of the simulator that runs a plan. */
export function simulatorOptionsOf(
  plan: Plan,
  checkers: readonly Checker[],
  options: ExperimentOptions,
): SimulatorOptions {
  const commands = new SharedCommands()
  const Store = plan.workload === 'store' ? storeServerOf(plan.scenario).Store : undefined
  return {
    protocol: plan.protocol,
    node: plan.node,
    nodes: plan.nodes,
    clients: clientsOf(plan),
    // In the lab, a new transaction must not change the past.
    extraClients: plan.requests?.some(isSubmission) ? 1 : 0,
    seed: plan.seed,
    parameters: plan.parameters,
    network: plan.network,
    synchrony: plan.synchrony,
    costs: plan.costs,
    signatureBytes: plan.signatureBytes,
    disk: plan.disk,
    clockOffsetMicros: plan.protocol.clocks.maxOffsetMicros ?? 50_000,
    clockDriftPpm: clockDriftPpmOf(plan),
    hashesPerSecond: hashesPerSecondOf(plan),
    stakes: plan.stakes,
    passing: plan.passing,
    machine: () => (Store ? new Store() : new KeyValueStore(commands)),
    byzantine: plan.byzantine,
    checkers,
    recordTrace: options.recordTrace ?? false,
    recordCauses: options.recordCauses ?? false,
    recordSendings: options.recordSendings ?? false,
    schedule: plan.steps && new Schedule(plan.steps),
    namesMessages: reachesMessages(plan),
    onContent: options.onContent,
    onTaken: options.onTaken,
    verifyFold: options.verifyFold ?? false,
    // The fast path queues messages where these faults cannot reach them.
    fastPath:
      (options.fastPath ?? true) &&
      !actionsOf(plan).some((action) => definitionOf(action).changesDeliveries),
    checksSchema: options.checksSchema ?? true,
    checksCalls: userProtocolNamed(plan.protocol.name) !== undefined,
  }
}
