import type { ChainSummary } from './chain-summary.ts'
import type { HearsaySummary } from './hearsay-summary.ts'
import type { NodeId } from './identity.ts'
import type { AnyNode } from './machine.ts'
import type { BallotSummary, VotesSummary } from './votes-summary.ts'

/**
 * What a protocol looks like, for everything that draws it. With it, a page shows a protocol that it does
 * not know by name.
 */
export interface Presentation<N extends AnyNode = AnyNode> {
  summary(node: N): NodeSummary
  /** Where the nodes keep a log. */
  log?(node: N): LogSummary
  /** Where quorums of votes decide, phase by phase: the decisions under way at this node, and the one before. */
  votes?(node: N): readonly VotesSummary[]
  /** Where ballots compete for one value. */
  ballot?(node: N): BallotSummary
  /** Where nodes tell each other what others have said: each path after the one that it goes on from. */
  hearsay?(node: N): readonly HearsaySummary[]
  /** Where blocks make a tree. */
  chain?(node: N): ChainSummary
  /** How a block is called: `4e77`. */
  blockName?(id: string): string
  message(message: unknown): MessageSummary
  /** What is happening now. */
  caption(nodes: ReadonlyMap<NodeId, N>, situation: Situation): Caption
}

/** @deprecated Use `Presentation`, in which `glance` is `summary` and `tell` is `caption`. */
export interface Looks<N extends AnyNode = AnyNode>
  extends Omit<Presentation<N>, 'summary' | 'caption'> {
  glance(node: N): NodeSummary
  tell(nodes: ReadonlyMap<NodeId, N>, situation: Situation): Caption
}

export interface MessageSummary {
  /** It `asks` for a vote or a promise, `gives` it, `carries` entries or a proposal, `answers`, or is a mere `beat`. */
  readonly sense: 'asks' | 'gives' | 'carries' | 'answers' | 'beat'
  /** The number of the period that it belongs to; where the period has a hue, that. */
  readonly period?: number
  /** What it says, in a line. */
  readonly text: string
}

/** What one node looks like at a glance: enough to draw it, whatever its protocol. */
export interface NodeSummary {
  /** How it is drawn. `leads` is filled, `follows` is an outline, `stands` for office is dashed. */
  readonly standing: 'leads' | 'follows' | 'stands' | 'decided'
  /** Its role in a word or two, as it stands beside the node: `leads`, `asks for votes`. */
  readonly role: string
  /** The period that it is in. Equal numbers have equal colours. */
  readonly period?: Period
  readonly follows?: NodeId
  /** Who has agreed to what it asks for. */
  readonly tally?: Tally
  /** The value that it holds or has decided, as short text. */
  readonly value?: string
  /** The timer, as declared, by which it acts if nothing comes before: `election`. Drawn as an arc around it. */
  readonly timer?: string
}

/** A term, a view, a ballot, a round or a height. */
export interface Period {
  readonly name: string
  readonly number: number
  /**
   * What its colour follows from, from 1 on, where that is not the number: two blocks may have one height, and
   * the first view may be 0.
   */
  readonly hue?: number
}

export interface Tally {
  /** What they agree to: `votes`, `prepares for 7`. */
  readonly what: string
  readonly from: readonly NodeId[]
  readonly needed: number
}

/** An entry of a replicated log, as a cell of a table. */
export interface LogCell {
  /** The number of the period in which it was made. */
  readonly period: number
  /** As of a period. */
  readonly hue?: number
  /** At most eight characters, such as `k2=5`. */
  readonly text: string
}

/** The log of one node at a glance. */
export interface LogSummary {
  /** The index of the first entry that is kept: those before it are in a snapshot. */
  readonly firstIndex: number
  readonly lastIndex: number
  readonly committedIndex: number
  /** One entry, from `firstIndex` to `lastIndex`. */
  cell(index: number): LogCell
}

/** What the nodes cannot know, and who watches them can. */
export interface Situation {
  /** The groups of nodes that reach each other. One group: the network is whole. */
  readonly sides: readonly (readonly NodeId[])[]
  readonly down: readonly NodeId[]
  readonly paused: readonly NodeId[]
  /** The nodes that do not follow the protocol. */
  readonly liars: readonly NodeId[]
}

/** What is happening now: what stands in bold, and the sentence or two that explain it. */
export interface Caption {
  readonly title: string
  readonly reason: string
}
