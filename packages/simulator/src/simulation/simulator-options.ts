import type {
  AnyNodeClass,
  Checker,
  Micros,
  NodeId,
  ParameterValues,
  Protocol,
  StateMachine,
} from '@quorate/protocol-api'
import type { ByzantineStrategy } from './adversary.ts'
import type { OnContent, SentMessage } from './causes.ts'
import type { NetworkProfile } from './network/profiles.ts'
import type { Synchrony } from './network/synchrony.ts'
import type { Passing } from './network/transmission.ts'
import type { Costs } from './node/costs.ts'
import type { DiskModel } from './node/disk.ts'
import type { Schedule } from './steps/schedule.ts'

/** The configuration of a simulation. */
export interface SimulatorOptions {
  readonly protocol: Protocol
  /** The class to run: the protocol's own, or one of its mutants. */
  readonly node: AnyNodeClass
  readonly nodes: number
  readonly clients: number
  /** @internal This many of the last clients have no effect on the run until they send a request. */
  readonly extraClients?: number
  readonly seed: number
  readonly parameters: ParameterValues
  readonly network: NetworkProfile
  readonly synchrony: Synchrony
  readonly costs: Costs
  /** The size of a signature, from 12 bytes (default: 12). */
  readonly signatureBytes?: number | undefined
  readonly disk: DiskModel
  /** The largest offset of a clock, in either direction. */
  readonly clockOffsetMicros: Micros
  /** The largest drift of a clock, in parts per million. */
  readonly clockDriftPpm: number
  /** Each node's hash rate, if the protocol mines. */
  readonly hashesPerSecond: readonly number[]
  /** Each node's stake, if the protocol counts stake. */
  readonly stakes?: readonly number[] | undefined
  readonly passing: Passing
  readonly machine: () => StateMachine
  readonly byzantine: ReadonlyMap<NodeId, ByzantineStrategy>
  readonly checkers: readonly Checker[]
  readonly recordTrace: boolean
  /** For each event that receives a message, records which event sent that message. */
  readonly recordCauses?: boolean
  /** Gives each message a name by which faults can target it in flight. `recordCauses` implies this. */
  readonly namesMessages?: boolean
  /** Called with what each event received, if causes are recorded. */
  readonly onContent?: OnContent | undefined
  /** Called with every message between nodes as it leaves, if causes are recorded. */
  readonly onTaken?: ((taken: SentMessage) => void) | undefined
  /** Records everything that is sent, so that the run can be turned into a list of steps. */
  readonly recordSendings?: boolean
  /**
   * The steps that the run must follow; nothing else happens. A run consumes its schedule, so each simulator
   * needs its own.
   */
  readonly schedule?: Schedule | undefined
  /** Verifies after every step that the durable fields match the records. For tests: it doubles the cost of a record. */
  readonly verifyFold?: boolean
  /** If false, the class handles every message even if the protocol has a `FastPath`. The run is the same. */
  readonly fastPath?: boolean
  /**
   * If false, messages and states are not checked for parts that their schema omits. That check is costly in
   * short runs.
   */
  readonly checksSchema?: boolean
  /** If true, every argument that a node passes to its host is checked against its type. */
  readonly checksCalls?: boolean
}
