import type { Scenario } from '../experiments/index.ts'
import type {
  Caption,
  LogCell,
  MessageSummary,
  Micros,
  NodeId,
  NodeSummary,
} from '../model/index.ts'
import type { FamilyRecording } from './family-recording.ts'

/**
 * A window of a run, as plain data. A page moves a cursor through it: to look back, to step and to play
 * simulates nothing. All lists are in the order of time, and all places are indexes of these lists.
 */
export interface Recording {
  readonly protocol: RecordedProtocol
  /**
   * The scenario as it ran, with all that chaos drew. A counterexample and a history have none. They have no
   * time either: there, one second stands for one step.
   */
  readonly scenario: Scenario | undefined
  readonly nodes: number
  readonly fromMicros: Micros
  readonly toMicros: Micros
  /** Whether the run has ended by `toMicros`. */
  readonly isOver: boolean
  /** When the run has ended, or will at the latest: the length of its axis of time. */
  readonly endMicros: Micros
  readonly steps: readonly RecordingStep[]
  readonly messages: readonly RecordedMessage[]
  /** By node. The first is what it was at `fromMicros`. */
  readonly glances: readonly (readonly RecordedNodeState[])[]
  /** By node; empty where the protocol has no log. */
  readonly logs: readonly (readonly RecordedLog[])[]
  readonly family: FamilyRecording
  readonly told: readonly (Caption & { readonly atMicros: Micros })[]
  readonly faults: readonly FaultInterval[]
  readonly marks: readonly RecordedMark[]
  readonly verdicts: readonly RecordedVerdict[]
  /** Of the whole run; empty until it is over. */
  readonly traceHash: string
}

export interface RecordedProtocol {
  readonly name: string
  readonly title: string
  readonly family: string
  readonly shape: 'decision' | 'log' | 'chain' | 'none'
  /** The name of the planted bug, if the nodes run one. */
  readonly bug?: string
  /** The names of its own attacks. */
  readonly attacks: readonly string[]
}

/** One event of the run: something that happened to one node, one client or the network. */
export interface RecordingStep {
  /** Its number in the trace. */
  readonly event: number
  readonly atMicros: Micros
  /** Undefined for what happens to the network. */
  readonly node: NodeId | undefined
  /** In plain words: `4 leads term 2`. */
  readonly title: string
  /** The places of the steps that it rests on, the nearest cause first. */
  readonly because: readonly number[]
  readonly changes: readonly RecordedChange[]
  /** The place of the message that arrived, if one did. */
  readonly received: number | undefined
  /** The places of the messages that it sent. */
  readonly sent: readonly number[]
}

/** A field of a node that a step changed, both values as short text. */
export interface RecordedChange {
  readonly field: string
  readonly before: string
  readonly after: string
}

export interface RecordedMessage {
  readonly from: NodeId
  readonly to: NodeId
  /** As the protocol calls it: `appendEntries`. */
  readonly kind: string
  readonly glance: MessageSummary
  readonly sentMicros: Micros
  /** When it arrives, or would have: it is lost if `lost` says why. */
  readonly arrivesMicros: Micros
  readonly lost: 'cut' | 'loss' | 'down' | undefined
  /** How an intervention names it: `1>0:requestVote#2@152ms`. */
  readonly name: string
}

export interface RecordedNodeState {
  readonly atMicros: Micros
  readonly condition: 'up' | 'down' | 'paused'
  /** Undefined while it is down. */
  readonly glance: NodeSummary | undefined
  /** The glance of the other copy, for a node that is two. */
  readonly twin?: NodeSummary | undefined
  /** When the timer that its glance names was set, and when it is due. */
  readonly timer: { readonly setMicros: Micros; readonly dueMicros: Micros } | undefined
  readonly lies: string | undefined
}

/** A change of a log: entries up to `keep` stay, and `added` follow. */
export interface RecordedLog {
  readonly atMicros: Micros
  readonly firstIndex: number
  readonly keep: number
  readonly added: readonly LogCell[]
  readonly committedIndex: number
}

export interface FaultInterval {
  /** As in the scenario: `partition:0,1|2,3,4@2.2s+3s`. */
  readonly spec: string
  /** In plain words: `cut 0 1 from 2 3 4`. */
  readonly text: string
  readonly atMicros: Micros
  /** Undefined: it lasts. */
  readonly endMicros: Micros | undefined
  readonly nodes: readonly NodeId[]
  /** For a cut: the groups that do not reach each other. */
  readonly sides: readonly (readonly NodeId[])[]
}

/** Something worth going to. */
export interface RecordedMark {
  readonly atMicros: Micros
  readonly kind: 'elected' | 'stands' | 'committed' | 'decided' | 'block' | 'client'
  readonly node: NodeId | undefined
  readonly period: number | undefined
  /** `4 leads term 2`, `entry 5 commits`. */
  readonly text: string
  readonly step: number
}

/** What is known of a property from a time on. */
export interface RecordedVerdict {
  readonly property: string
  readonly atMicros: Micros
  readonly status: 'held' | 'pending' | 'inconclusive' | 'violated'
  /** The assumption or the limit, or what was violated, in a line. */
  readonly detail: string
  /** The events that show a violation, by their numbers in the trace. */
  readonly events: readonly number[]
  /** When each of them happened. */
  readonly moments: readonly Micros[]
}
