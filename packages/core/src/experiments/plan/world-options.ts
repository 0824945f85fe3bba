import { KeyValueStore } from '../../machines/key-value-store.ts'
import { SharedCommands } from '../../machines/shared-commands.ts'
import type { Checker } from '../../model/index.ts'
import type { OnContent, SentMessage } from '../../simulator/causes.ts'
import { Schedule } from '../../simulator/steps/schedule.ts'
import type { WorldOptions } from '../../simulator/world.ts'
import { userProtocolNamed } from '../../user-protocols/registry.ts'
import { clientsOf } from '../clients/clients.ts'
import { storeServerOf } from '../store/simulated-store.ts'
import {
  clockDriftPpmOf,
  hasFault,
  hashesPerSecondOf,
  reachesMessages,
} from './derived-settings.ts'
import type { Plan } from './plan.ts'

export interface ExperimentOptions {
  /** Keep every event, for a trace file or a picture. */
  readonly recordTrace?: boolean
  /**
   * Keep which event sent what each event received. The causal order of the run is made from this.
   */
  readonly recordCauses?: boolean
  /** Keep what was sent and asked for. The list of the steps of the run is made from this. */
  readonly recordSendings?: boolean
  /**
   * Called with what each event received (a message, a command, a reply) and what each fault is.
   * Needs `recordCauses`.
   */
  readonly onContent?: OnContent
  /** Called with every message between nodes as it leaves. Needs `recordCauses`. */
  readonly onTaken?: (taken: SentMessage) => void
  /** The run ends after this many operations of its clients; 6,000,000 if left out. */
  readonly maxOperations?: number
  /** @deprecated Use `maxOperations`. */
  readonly mostOperations?: number
  /** Verify after every step that durable fields equal the fold of the records. */
  readonly verifyFold?: boolean
  /** False: the protocol's class handles every message. The run is the same, but slower. */
  readonly fastPath?: boolean
  /** @deprecated Use `fastPath`. */
  readonly standIn?: boolean
  /** False: no message or state is checked for parts that its schema forgets. */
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
    disk: plan.disk,
    clockOffsetMicros: 50_000,
    clockDriftPpm: clockDriftPpmOf(plan),
    hashesPerSecond: hashesPerSecondOf(plan),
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
    // A stand-in keeps messages where these two faults cannot reach them.
    fastPath:
      (options.fastPath ?? options.standIn ?? true) &&
      !hasFault(plan, 'reset') &&
      !hasFault(plan, 'redeliver'),
    checksSchema: options.checksSchema ?? true,
    checksCalls: userProtocolNamed(plan.protocol.name) !== undefined,
  }
}
