import type { AnyNode, Micros, NodeId, Output } from '@quorate/protocol-api'
import type { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import type { Causes } from '../causes.ts'
import type { TimingWheel } from '../event-queue/timing-wheel.ts'
import type { InFlight } from '../in-flight/in-flight.ts'
import type { Mining } from '../mining/mining.ts'
import type { Network } from '../network/network.ts'
import type { Packet } from '../network/packets.ts'
import type { Transmission } from '../network/transmission.ts'
import type { Observers } from '../observers.ts'
import type { SimulatorOptions } from '../simulator-options.ts'
import type { Journal } from '../steps/journal.ts'
import type { Trace } from '../trace.ts'

/** The part of a `Simulator` that its nodes use. `Simulator` documents the members. */
export interface SimulatorForNodes {
  readonly options: SimulatorOptions
  readonly nowMicros: Micros
  readonly wheel: TimingWheel
  readonly network: Network
  readonly transmission: Transmission
  readonly flights: InFlight
  readonly mining: Mining
  readonly signatures: IdealSignatures
  readonly observers: Observers
  readonly trace: Trace
  readonly causes: Causes | undefined
  readonly journal: Journal | undefined
  readonly fastPathDriver: FastPathControl | undefined
  readonly onOutput: ((node: NodeId, output: Output) => void) | undefined
  /** @internal */
  readonly coalitionMemory: Map<string, unknown>
  hostOf(id: NodeId): { readonly node: AnyNode | undefined }
  noteDelivery(to: NodeId, from: NodeId, packet: Packet): void
}

/** The part of a `FastPathDriver` that a node uses. */
interface FastPathControl {
  observe(id: NodeId): void
  handBack(hostIndex: number): void
  timeout(hostIndex: number, timer: number): boolean
}
