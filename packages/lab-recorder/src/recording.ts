import type {
  Caption,
  LogCell,
  MessageSummary,
  Micros,
  NodeId,
  NodeSummary,
} from '@quorate/protocol-api'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import type { Scenario } from '@quorate/simulator/experiments'
import type { Submission } from '@quorate/simulator/experiments/clients/submission'
import type { FamilyRecording } from './family-recording.ts'
import type { FieldRecording } from './field-recording.ts'

/**
 * A window of a run, as plain data. A viewer moves a cursor through it, so stepping and rewinding need no
 * simulation. Every list is in chronological order, and items refer to each other by their indexes in these
 * lists.
 */
export interface Recording {
  readonly protocol: RecordedProtocol
  /**
   * The scenario that ran, including the settings that chaos drew. Undefined for a counterexample or a
   * history. Those have no time either, so one second represents one step.
   */
  readonly scenario: Scenario | undefined
  /** Set for a test of a user's program, which has no scenario but has time. */
  readonly isOfProgram?: true
  readonly nodes: number
  readonly fromMicros: Micros
  readonly toMicros: Micros
  /** Whether the run has ended by `toMicros`. */
  readonly isOver: boolean
  /** Set if the run has ended because all nodes have decided, and would go on for a fault after its end. */
  readonly isResumable?: true
  /** The end of the time axis: when the run ended, or the latest that it can end. */
  readonly endMicros: Micros
  readonly steps: readonly RecordingStep[]
  readonly messages: readonly RecordedMessage[]
  /** One list for each node, which starts with its state at `fromMicros`. */
  readonly nodeStates: readonly (readonly RecordedNodeState[])[]
  /** One list for each node; empty if the protocol has no log. */
  readonly logs: readonly (readonly RecordedLog[])[]
  readonly family: FamilyRecording
  /** The nodes' fields, the monitors and the clients. Set only if the protocol has no presentation. */
  readonly fields?: FieldRecording
  /** The transactions that the scenario has given to nodes, from the start of the run until `toMicros`. */
  readonly submissions?: readonly Submission[]
  readonly captions: readonly (Caption & { readonly atMicros: Micros })[]
  readonly faults: readonly FaultInterval[]
  readonly marks: readonly RecordedMark[]
  readonly verdicts: readonly RecordedVerdict[]
  /** Set for a counterexample and for a failed test. The lab explains a simulated run on demand. */
  readonly explanation?: Explanation
  /** The hash of the whole run; empty until the run is over. */
  readonly traceHash: string
}

/** The protocol that was recorded. */
export interface RecordedProtocol {
  readonly name: string
  readonly title: string
  readonly family: string
  readonly shape: 'decision' | 'log' | 'chain' | 'none'
  /** The display name of the planted bug, if the nodes run one. */
  readonly bug?: string
  /** The names of the protocol's attacks. */
  readonly attacks: readonly string[]
  /** Set if a node takes any text as a transaction: some of the chain's own transactions, if it declares any. */
  readonly transactions?: readonly string[]
  /** In a simulated run: the target time between blocks, if the protocol declares one. */
  readonly blockIntervalMicros?: Micros
  /** Each node's role, if the protocol declares roles with counts. */
  readonly roles?: readonly string[]
  /** What each node's symbol shows, if that is not its index. */
  readonly labels?: readonly string[]
  /** The numbers of nodes that those roles allow. */
  readonly sizes?: readonly number[]
}

/** One event of the run: something that happened to one node, one client or the network. */
export interface RecordingStep {
  /** Its number in the trace. */
  readonly event: number
  readonly atMicros: Micros
  /** Undefined for a network event. */
  readonly node: NodeId | undefined
  /** A short description: `Node 4 leads term 2`. */
  readonly title: string
  /** Further sentences about it, such as the replies that it sends. */
  readonly details?: readonly string[]
  /** The indexes of the steps that caused it, the most direct cause first. */
  readonly causes: readonly number[]
  readonly changes: readonly RecordedChange[]
  /** The index of the message that was delivered, if any. */
  readonly received: number | undefined
  /** The indexes of the messages that it sent. */
  readonly sent: readonly number[]
  /** What a user's program wrote to standard error in it. */
  readonly log?: string
}

/** A field that a step changed, with its old and new values as short text. */
export interface RecordedChange {
  /** Its name in the protocol's source: `nextIndex`. */
  readonly field: string
  /** Empty if a collection only gains elements. */
  readonly before: string
  /** Empty if a collection only loses elements. */
  readonly after: string
}

/** A message between two nodes. */
export interface RecordedMessage {
  readonly from: NodeId
  readonly to: NodeId
  /** The protocol's name for it: `appendEntries`. */
  readonly kind: string
  readonly summary: MessageSummary
  readonly sentMicros: Micros
  /** When it arrives or, if it is lost, when it would have arrived. */
  readonly arrivesMicros: Micros
  readonly lost: 'cut' | 'loss' | 'down' | undefined
  /** The name by which an intervention refers to it: `1>0:requestVote#2@152ms`. */
  readonly name: string
}

/** A node's state from `atMicros` on. */
export interface RecordedNodeState {
  readonly atMicros: Micros
  readonly condition: 'up' | 'down' | 'paused'
  /** Undefined while it is down. */
  readonly summary: NodeSummary | undefined
  /** The summary of the second copy, if the node runs as twins. */
  readonly twin?: NodeSummary | undefined
  /** When the timer named in its summary was set, and when it expires. */
  readonly timer: { readonly setMicros: Micros; readonly dueMicros: Micros } | undefined
  /** Its Byzantine strategy, while one is active. */
  readonly byzantineStrategy: string | undefined
}

/** A change of a log: entries up to `keep` stay, and `added` follow. */
export interface RecordedLog {
  readonly atMicros: Micros
  readonly firstIndex: number
  readonly keep: number
  readonly added: readonly LogCell[]
  readonly committedIndex: number
}

/** A fault, and when it was in effect. */
export interface FaultInterval {
  /** The fault as written in the scenario: `partition:0,1|2,3,4@2.2s+3s`. */
  readonly spec: string
  /** A short description: `partition nodes 0, 1 from 2, 3, 4`. */
  readonly text: string
  readonly atMicros: Micros
  /** Undefined if the fault never ends. */
  readonly endMicros: Micros | undefined
  readonly nodes: readonly NodeId[]
  /** For a partition: the groups of nodes that cannot reach each other. */
  readonly sides: readonly (readonly NodeId[])[]
}

/** A notable event that a viewer can jump to. */
export interface RecordedMark {
  readonly atMicros: Micros
  readonly kind: 'elected' | 'stands' | 'committed' | 'decided' | 'block' | 'client'
  readonly node: NodeId | undefined
  readonly period: number | undefined
  /** `Node 4 leads term 2`, `Entry 5 is committed`. */
  readonly text: string
  readonly step: number
}

/** The status of a property from `atMicros` on. */
export interface RecordedVerdict {
  readonly property: string
  readonly atMicros: Micros
  readonly status: 'held' | 'pending' | 'inconclusive' | 'violated'
  /** One line that describes the violation, or the assumption or limit that prevented a verdict. */
  readonly detail: string
  /** The events that show a violation, by their numbers in the trace. */
  readonly events: readonly number[]
  /** When each of them happened. */
  readonly moments: readonly Micros[]
}

/** A recording with no nodes and no steps. */
export const emptyRecording: Recording = {
  protocol: { name: '', title: '', family: '', shape: 'none', attacks: [] },
  scenario: undefined,
  nodes: 0,
  fromMicros: 0,
  toMicros: 0,
  isOver: true,
  endMicros: 0,
  steps: [],
  messages: [],
  nodeStates: [],
  logs: [],
  family: {},
  captions: [],
  faults: [],
  marks: [],
  verdicts: [],
  traceHash: '',
}
