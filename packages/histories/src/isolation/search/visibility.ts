import { edgeKinds, kindOf } from '../inference/dependencies.ts'
import type { ExecutionGraph } from './execution-graph.ts'
import type { Reason } from './ordered-graph.ts'
import type { StepBudget } from './step-budget.ts'

/** The versions that an execution has installed so far. */
export interface Installed {
  /** By key, its newest version. */
  readonly latest: Int32Array
  /** By installed version, the one that it replaced. */
  readonly previous: Int32Array
  /** The literal that puts two versions in order, or -1 if their order is known. */
  literalOf(earlier: number, later: number): number
}

/** The first edge of a path to the reader: an edge of the graph, or `~version` for the ww edge to a version. */
interface Step {
  readonly edge: number
  readonly next: number
}

/**
 * Below prefix consistency, a read may be stale, but not older than a write that is *visible* to it (Cerone,
 * Bernardi and Gotsman, 2015). The criteria differ only in which transactions are visible:
 *
 * - monotonic atomic view: those from which the reader has already read;
 * - read atomic: those from which it reads at all, and with sessions, the earlier ones of its process;
 * - causal consistency: also whatever was visible to a visible transaction;
 * - consistent view: also whatever a visible transaction, or the reader, overwrote.
 *
 * Each transaction has one vertex under these criteria, so a member is its own vertex.
 */
export class Visibility {
  private readonly execution: ExecutionGraph
  private readonly installed: Installed
  private readonly budget: StepBudget

  constructor(execution: ExecutionGraph, installed: Installed, budget: StepBudget) {
    this.execution = execution
    this.installed = installed
    this.budget = budget
  }

  /** For a stale read, returns the cycle through a visible write that it missed, if there is one. */
  missedWrite(read: number): Reason[] | undefined {
    const { history, graph } = this.execution
    const { latest, previous } = this.installed
    const [reader, seen] = [history.reader.get(read), history.versionRead.get(read)]
    const missed: number[] = []
    for (let version = latest[history.key.get(seen)] as number; version !== seen; ) {
      missed.push(version)
      version = previous[version] as number
    }
    this.budget.spend(missed.length)
    const oldest = history.writer.get(missed.at(-1) as number)
    const paths = this.visibleTo(read, graph.positionOf[oldest] as number)
    const version = missed.find((one) => paths.has(history.writer.get(one)))
    if (version === undefined) return undefined
    const cycle: Reason[] = []
    for (let member = history.writer.get(version); member !== reader; ) {
      const { edge, next } = paths.get(member) as Step
      cycle.push(edge >= 0 ? graph.reasonOf(edge) : this.overwriteBy(~edge))
      member = next
    }
    const [source, target] = [history.read.get(read), history.write.get(version)]
    const literal = this.installed.literalOf(seen, version)
    return [...cycle, { label: edgeKinds.rw, source, target, literal }]
  }

  private overwriteBy(version: number): Reason {
    const { write } = this.execution.history
    const earlier = this.installed.previous[version] as number
    const literal = this.installed.literalOf(earlier, version)
    return { label: edgeKinds.ww, source: write.get(earlier), target: write.get(version), literal }
  }

  /** The visible members from a position on. Earlier ones cannot have written what the read missed. */
  private visibleTo(read: number, firstPosition: number): Map<number, Step> {
    const { history, graph, criterion } = this.execution
    const reader = history.reader.get(read)
    const isTransitive = criterion === 'causality-violation' || criterion === 'no-consistent-view'
    const paths = new Map<number, Step>()
    const queue = [reader]
    const add = (member: number, step: Step, isRead: boolean) => {
      this.budget.spend(2)
      if ((graph.positionOf[member] as number) < firstPosition) return
      // The order within a process is transitive under every criterion.
      const goesOn = isTransitive ? !paths.has(member) : !isRead
      if (goesOn) queue.push(member)
      if (!paths.has(member)) paths.set(member, step)
    }
    for (const member of queue) {
      const { entering, leaving } = graph
      for (let edge = entering.first[member] as number; edge >= 0; edge = entering.next.get(edge)) {
        this.budget.spend(1)
        const reason = graph.reasonOf(edge)
        const isRead = reason.label === edgeKinds.wr && (isTransitive || member === reader)
        if (!isRead && kindOf(reason.label) !== edgeKinds.order) continue
        if (criterion === 'non-monotonic-read' && reason.target > history.read.get(read)) continue
        add(leaving.vertex.get(edge), { edge, next: member }, isRead)
      }
      if (criterion !== 'no-consistent-view') continue
      const end = history.firstVersion.get(member + 1)
      for (let version = history.firstVersion.get(member); version < end; version++) {
        const earlier = this.installed.previous[version] as number
        if (earlier < history.keyCount) continue
        add(history.writer.get(earlier), { edge: ~version, next: member }, false)
      }
    }
    return paths
  }
}
