import type {
  AnyNodeClass,
  Checker,
  Micros,
  NodeId,
  ParameterValues,
  Protocol,
  StateMachine,
} from '../model/index.ts'
import type { ByzantineStrategy } from './adversary.ts'
import type { OnContent, SentMessage } from './causes.ts'
import type { NetworkProfile } from './network/profiles.ts'
import type { Synchrony } from './network/synchrony.ts'
import type { Passing } from './network/transmission.ts'
import type { Costs } from './node/costs.ts'
import type { DiskModel } from './node/disk.ts'
import type { Schedule } from './steps/schedule.ts'

/** What a simulated world is made from. */
export interface WorldOptions {
  readonly protocol: Protocol
  /** The class to run: the protocol's own, or one of its mutants. */
  readonly node: AnyNodeClass
  readonly nodes: number
  readonly clients: number
  readonly seed: number
  readonly parameters: ParameterValues
  readonly network: NetworkProfile
  readonly synchrony: Synchrony
  readonly costs: Costs
  readonly disk: DiskModel
  /** Every clock is off by up to this much, either way. */
  readonly clockOffsetMicros: Micros
  /** And runs fast or slow by up to this many parts in a million. */
  readonly clockDriftPpm: number
  /** Hashes a second of each node, where the protocol mines. */
  readonly hashesPerSecond: readonly number[]
  readonly passing: Passing
  readonly machine: () => StateMachine
  readonly byzantine: ReadonlyMap<NodeId, ByzantineStrategy>
  readonly checkers: readonly Checker[]
  readonly recordTrace: boolean
  /** Keeps which event sent what each event received. */
  readonly recordCauses?: boolean
  /**
   * Gives each message a name, by which faults can reach it while it is on its way. Where causes are
   * recorded, messages have names in any case.
   */
  readonly namesMessages?: boolean
  /** Called with what each event received, where causes are recorded. */
  readonly onContent?: OnContent | undefined
  /** Called with every message between nodes as it leaves, where causes are recorded. */
  readonly onTaken?: ((taken: SentMessage) => void) | undefined
  /** Keeps what was sent, from which the list of the run's steps is made. */
  readonly recordSendings?: boolean
  /**
   * The steps that the run must follow: nothing else happens then. A schedule is used up by its
   * run, so each world needs its own.
   */
  readonly schedule?: Schedule | undefined
  /** Verifies after every step that the durable fields equal the fold of the records. For tests: it doubles the cost of a record. */
  readonly verifyFold?: boolean
  /** False: the class handles every message, even if the protocol has a `FastPath`. The run is the same. */
  readonly fastPath?: boolean
  /** @deprecated Use `fastPath`. */
  readonly standIn?: boolean
  /** False: no message or state is checked for parts that its schema forgets. That is costly in short runs. */
  readonly checksSchema?: boolean
  /** True: every argument that a node gives to its host is checked against its type. */
  readonly checksCalls?: boolean
}
