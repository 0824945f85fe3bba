import { KeyValueStore } from '../../machines/key-value-store.ts'
import { SharedCommands } from '../../machines/shared-commands.ts'
import type { Checker } from '../../model/index.ts'
import type { OnContent, SentMessage } from '../../simulator/causes.ts'
import { definitionOf } from '../../simulator/faults/fault-table.ts'
import { Schedule } from '../../simulator/steps/schedule.ts'
import type { WorldOptions } from '../../simulator/world.ts'
import { userProtocolNamed } from '../../user-protocols/registry.ts'
import { clientsOf } from '../clients/clients.ts'
import { storeServerOf } from '../store/store-server.mutants.ts'
import {
  actionsOf,
  clockDriftPpmOf,
  hashesPerSecondOf,
  reachesMessages,
} from './derived-settings.ts'
import type { Plan } from './plan.ts'

/** Options that select what an `Experiment` records and verifies, and limit its operations. */
export interface ExperimentOptions {
  /** Records every event, for a trace file or a diagram. */
  readonly recordTrace?: boolean
  /** Records which event sent the message that each event received, for the run's causal order. */
  readonly recordCauses?: boolean
  /** Records every message and request, so that the run can be turned into a list of steps. */
  readonly recordSendings?: boolean
  /**
   * Called with the message, command or reply that each event received, and with each fault. Needs
   * `recordCauses`.
   */
  readonly onContent?: OnContent
  /** Called with every message between nodes as it leaves. Needs `recordCauses`. */
  readonly onTaken?: (taken: SentMessage) => void
  /** @internal Notes the witnesses and `sometimes` conditions that the run reaches. */
  readonly collectEvidence?: boolean
  /** Ends the run after this many client operations (default: 6,000,000). */
  readonly maxOperations?: number
  /** @deprecated Use `maxOperations`. */
  readonly mostOperations?: number
  /** Verifies after every step that the durable fields equal the fold of the records. */
  readonly verifyFold?: boolean
  /** If false, the protocol's class handles every message. The run is the same, but slower. */
  readonly fastPath?: boolean
  /** @deprecated Use `fastPath`. */
  readonly standIn?: boolean
  /** If false, messages and states are not checked for parts that their schema omits. */
  readonly checksSchema?: boolean
}

/** The world in which a plan runs. */
export function worldOptionsOf(
  plan: Plan,
  checkers: readonly Checker[],
  options: ExperimentOptions,
): WorldOptions {
  const commands = new SharedCommands()
  const Store = plan.workload === 'store' ? storeServerOf(plan.scenario).Store : undefined
  return {
    protocol: plan.protocol,
    node: plan.node,
    nodes: plan.nodes,
    clients: clientsOf(plan),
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
      // `standIn` is @deprecated, but still accepted.
      (options.fastPath ?? options.standIn ?? true) &&
      !actionsOf(plan).some((action) => definitionOf(action).changesDeliveries),
    checksSchema: options.checksSchema ?? true,
    checksCalls: userProtocolNamed(plan.protocol.name) !== undefined,
  }
}
