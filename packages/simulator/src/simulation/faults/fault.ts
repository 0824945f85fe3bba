import type { Micros, NodeId } from '@quorate/protocol-api'
import type { MessageName } from '../in-flight/message-name.ts'
import type { Timing } from '../triggers/timing.ts'

/** The target of a fault: nodes by id, or by their role at the time of injection. */
export type Target =
  | { readonly kind: 'nodes'; readonly nodes: readonly NodeId[] }
  /** Whoever plays this role, such as `leader`. A role with a count also has its nodes that are down. */
  | { readonly kind: 'role'; readonly role: string }
  /** A smallest majority, a largest minority, or everybody; drawn from the seed. */
  | { readonly kind: 'majority' }
  | { readonly kind: 'minority' }
  | { readonly kind: 'all' }
  /** One node, drawn from the seed. With `role`, it is one of that role's nodes. */
  | { readonly kind: 'random'; readonly role?: string }
  /** One node that does not lead, drawn from the seed. */
  | { readonly kind: 'non-leader' }
  /** Fewer than half of the nodes, possibly none; how many is drawn too. */
  | { readonly kind: 'some' }
  /** The node that fired the fault's last trigger. */
  | { readonly kind: 'it' }
  /** A part of the configuration in force. */
  | { readonly kind: 'members'; readonly group: MemberGroup }
  /** On a side of a partition or a cut: the nodes that are on no other side. */
  | { readonly kind: 'rest' }

/** Outside a joint configuration, the old voters and the new voters are both the current voters. */
export type MemberGroup = 'old-voters' | 'new-voters' | 'learners'

/** One side of a partition or a cut. Its nodes are resolved when the fault is injected. */
export type Side = readonly Target[]

/** The effect of a fault. */
export type FaultAction =
  /** The node crashes, and loses its unsynced writes. */
  | { readonly kind: 'crash'; readonly target: Target }
  | { readonly kind: 'restart'; readonly target: Target }
  /** The node stops for a while without noticing, like a process in a long garbage collection. */
  | { readonly kind: 'pause'; readonly target: Target }
  /** With `sides`, the nodes of a partition or a cut are not known, and empty, until it strikes. */
  | {
      readonly kind: 'partition'
      readonly groups: readonly (readonly NodeId[])[]
      readonly sides?: readonly Side[]
    }
  /** Messages pass one way only: what `from` sends does not reach `to`. */
  | {
      readonly kind: 'cut'
      readonly from: readonly NodeId[]
      readonly to: readonly NodeId[]
      readonly sides?: readonly Side[]
    }
  /** With `regions`, the target has their nodes. Each region's nodes and clients then still reach each other. */
  | { readonly kind: 'isolate'; readonly target: Target; readonly regions?: readonly string[] }
  /** The messages in flight between the node and other nodes are lost. */
  | { readonly kind: 'reset'; readonly target: Target }
  /** Messages in flight from the target's crashed nodes to the receivers are lost: all, or those at these positions on each link. */
  | {
      readonly kind: 'drop-sent'
      readonly target: Target
      readonly receivers: readonly NodeId[]
      readonly positions?: readonly number[]
    }
  /** Some messages that the node received earlier, also before its last restart, arrive again. */
  | { readonly kind: 'redeliver'; readonly target: Target }
  | { readonly kind: 'loss' | 'duplicate' | 'reorder'; readonly probability: number }
  /** Every message takes this much longer. */
  | { readonly kind: 'delay'; readonly extraMicros: Micros }
  /** The node handles messages this many times slower. */
  | { readonly kind: 'slow'; readonly target: Target; readonly factor: number }
  | { readonly kind: 'disk-slow'; readonly target: Target; readonly factor: number }
  | { readonly kind: 'clock'; readonly target: Target; readonly jumpMicros: Micros }
  | { readonly kind: 'drift'; readonly target: Target; readonly ppm: number }
  /** The disk acknowledges fsyncs without writing the data, so a crash loses it. */
  | { readonly kind: 'disk-lies'; readonly target: Target }
  /** The node dies and its disk with it: it comes back empty. */
  | { readonly kind: 'disk-loss'; readonly target: Target }
  /** The node dies and a record on its disk rots; the checksum finds it, and the node stays down. */
  | { readonly kind: 'disk-corrupt'; readonly target: Target }
  /** Ends every fault of the network. */
  | { readonly kind: 'heal' }
  /** Everything that is drawn from then on comes from another seed. */
  | { readonly kind: 'reseed'; readonly seed: number }
  | MessageAction

/** A fault that targets one message in flight. */
export type MessageAction = {
  /** The message is dropped, delivered now, delayed or duplicated. The fault's duration is the delay. */
  readonly kind: 'drop' | 'deliver' | 'hold' | 'repeat'
  readonly message: MessageName
}

/** One fault of a scenario: its action, its time, and its duration (undefined: permanent). */
export interface Fault extends Timing {
  readonly action: FaultAction
  readonly forMicros: Micros | undefined
}
