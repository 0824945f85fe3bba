import type {
  AnyNodeClass,
  Awaited,
  Micros,
  Mutant,
  NodeId,
  ParameterValues,
  Protocol,
} from '@quorate/protocol-api'
import type { ByzantineStrategy } from '../../simulation/adversary.ts'
import type { Fault } from '../../simulation/faults/fault.ts'
import type { NetworkProfile } from '../../simulation/network/profiles.ts'
import type { Synchrony } from '../../simulation/network/synchrony.ts'
import type { Passing } from '../../simulation/network/transmission.ts'
import type { Costs } from '../../simulation/node/costs.ts'
import type { DiskModel } from '../../simulation/node/disk.ts'
import type { Step } from '../../simulation/steps/step.ts'
import type { KeyValueSettings } from '../../simulation/workload/key-value-settings.ts'
import type { ListedCommand } from '../../simulation/workload/listed-commands.ts'
import type { ScriptedRequest } from '../scenario/request-spec.ts'
import type { Scenario } from '../scenario/scenario.ts'

/**
 * A `Scenario` that is ready to run: it is validated, its protocol is loaded, and all defaults are filled in. `planOf`
 * creates it, and an `Experiment` runs it. It is unrelated to the plan files of `quorate test`.
 */
export interface Plan {
  /** The scenario that the plan was made from. */
  readonly scenario: Scenario
  readonly protocol: Protocol
  /** The planted bug, if there is one. */
  readonly mutant: Mutant | undefined
  /** @internal */
  readonly node: AnyNodeClass
  readonly seed: number
  readonly nodes: number
  /** @internal */
  readonly network: NetworkProfile
  /** @internal */
  readonly synchrony: Synchrony
  /** @internal */
  readonly faults: readonly Fault[]
  /** @internal Absent if the scenario scripts no request. */
  readonly requests?: readonly ScriptedRequest[]
  /** @internal Absent if the clients draw their commands. */
  readonly commands?: readonly ListedCommand[]
  /** @internal Set if the scenario was upgraded, and does not say when the nodes start. */
  readonly notesStart?: boolean
  readonly chaos: boolean
  /** @internal */
  readonly byzantine: ReadonlyMap<NodeId, ByzantineStrategy>
  /** The latest virtual time at which the run ends. */
  readonly endMicros: Micros
  /** The number of decisions after which the run ends, if any. */
  readonly until: number | undefined
  readonly workload: WorkloadName
  readonly clients: number
  /** The think time between a reply and a client's next request; undefined for the workload's default. */
  readonly thinkMicros: Micros | undefined
  /** The operations per second of an open loop; undefined for a closed loop. */
  readonly operationsPerSecond: number | undefined
  /** The share of operations that are reads; undefined for the default. */
  readonly readShare: number | undefined
  /** The size of a write. Absent if the workload draws its small default writes. */
  readonly requestBytes?: number
  readonly variedRequests?: boolean
  /** @internal Replaces settings of the key-value clients that no scenario has. */
  readonly clientSettings?: Partial<KeyValueSettings>
  /** @internal Absent for the simulator's default size. */
  readonly signatureBytes?: number
  /** All of the protocol's parameters, including the defaults. */
  readonly parameters: ParameterValues
  /** @internal */
  readonly passing: Passing
  /** @internal */
  readonly disk: DiskModel
  /** @internal */
  readonly costs: Costs
  /** @internal */
  readonly hashShares: readonly number[]
  /** Each node's stake. Absent unless the protocol counts stake. */
  readonly stakes?: readonly number[]
  /** What the clients of the workload `transactions` wait for. */
  readonly awaits?: Awaited
  readonly membershipChanges: boolean
  /** @internal Manual faults that are injected after a number of events. */
  readonly interventions: readonly { readonly event: number; readonly fault: Fault }[]
  /** @internal Manual faults that are injected at their times. */
  readonly timedInterventions: readonly Fault[]
  /** @internal Every event other than the faults, if the scenario lists them. */
  readonly steps: readonly Step[] | undefined
}

export type WorkloadName =
  | 'key-value'
  | 'store'
  | 'proposals'
  | 'payments'
  | 'transactions'
  | 'commands'
  | 'none'

/** Whether the clients of a workload read. Its name may carry a planted bug, as in `store+BUG`. */
export function hasReads(workload: string): boolean {
  return /^(?:key-value|store)(?:\+|$)/.test(workload)
}
