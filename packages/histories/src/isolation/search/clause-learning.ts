import { IntList } from '../storage/int-list.ts'
import { PairTable } from '../storage/pair-table.ts'
import type { OrderedGraph, Reason } from './ordered-graph.ts'
import { type StepBudget, stepsPerAllocation } from './step-budget.ts'

/** Literals that cannot all be true: either they make a cycle, or that follows from other nogoods. */
interface Nogood {
  readonly literals: readonly number[]
  readonly cycle?: readonly Reason[]
  readonly premises: readonly Nogood[]
}

/** The literals on which a cycle depends. */
export function literalsOf(cycle: readonly Reason[]): number[] {
  return [...new Set(cycle.map(({ literal }) => literal))].filter((literal) => literal >= 0)
}

function nogoodOf(cycle: readonly Reason[]): Nogood {
  return { literals: literalsOf(cycle), cycle, premises: [] }
}

/**
 * Conflict-driven clause learning (Marques-Silva and Sakallah, 1999) over the version order. A literal says
 * that one version precedes another, and `literal ^ 1` says the opposite. A conflict is a cycle. Literals
 * are created on demand, since most pairs of versions never need a decision.
 */
export class ClauseLearning {
  /** Set once no version order is left: cycles of which every order has at least one. */
  refutation: (readonly Reason[])[] | undefined
  /** By literal, the version that it puts first. */
  private readonly earlier = new IntList()
  /** By literal, the decision level at which it became true, or -1. */
  private readonly levelOf = new IntList()
  private readonly literals = new PairTable()
  /** By true literal that was not a decision, the nogood that forced it. */
  private readonly forcedBy = new Map<number, Nogood>()
  /** By literal, the learned nogoods that contain it. */
  private readonly learned = new Map<number, Nogood[]>()
  private readonly trail: number[] = []
  private propagated = 0
  /** By decision, the state to which undoing it returns. */
  private readonly decisions: { readonly trailLength: number; readonly edgeCount: number }[] = []
  private readonly graph: OrderedGraph
  private readonly budget: StepBudget
  private readonly addEdges: (literal: number) => Reason[] | undefined

  /** @param addEdges adds the edges of a literal to the graph, and returns a cycle if they make one */
  constructor(
    graph: OrderedGraph,
    budget: StepBudget,
    addEdges: (literal: number) => Reason[] | undefined,
  ) {
    this.graph = graph
    this.budget = budget
    this.addEdges = addEdges
  }

  literalOf(earlier: number, later: number): number {
    if (earlier > later) return this.literalOf(later, earlier) ^ 1
    const existing = this.literals.add(earlier, later, this.earlier.length)
    if (existing >= 0) return existing
    this.budget.spend(stepsPerAllocation)
    for (const version of [earlier, later]) {
      this.earlier.push(version)
      this.levelOf.push(-1)
    }
    return this.earlier.length - 2
  }

  versionsOf(literal: number): [earlier: number, later: number] {
    return [this.earlier.get(literal), this.earlier.get(literal ^ 1)]
  }

  /** Tries a literal that has no value yet. */
  decide(literal: number): void {
    this.decisions.push({ trailLength: this.trail.length, edgeCount: this.graph.edgeCount })
    this.assign(literal)
    this.resolve(this.propagate())
  }

  /** Learns from a cycle whose literals agree with the graph's order, but need not have been decided. */
  reject(cycle: readonly Reason[]): void {
    const nogood = nogoodOf(cycle)
    for (const literal of nogood.literals) {
      if (!this.isTrue(literal) && !this.isTrue(literal ^ 1)) this.decide(literal)
      if (this.refutation !== undefined || !this.isTrue(literal)) return
    }
    if (nogood.literals.every((literal) => this.isTrue(literal))) this.resolve(nogood)
  }

  /** Undoes the decisions after the first `level`. The graph keeps its order, so little work is lost. */
  backjump(level: number): void {
    const [first] = this.decisions.splice(level)
    if (first === undefined) return
    for (const literal of this.trail.splice(first.trailLength)) {
      this.levelOf.set(literal, -1)
      this.forcedBy.delete(literal)
    }
    this.propagated = this.trail.length
    this.graph.truncate(first.edgeCount)
  }

  private isTrue(literal: number): boolean {
    return this.levelOf.get(literal) >= 0
  }

  private assign(literal: number): void {
    this.levelOf.set(literal, this.decisions.length)
    this.trail.push(literal)
  }

  /** Makes false the only literal of a nogood that is not true. */
  private force(open: number, nogood: Nogood): void {
    this.assign(open ^ 1)
    // Learned nogoods leave out the literals of level 0, so each of those keeps its whole proof.
    const isFinal = this.decisions.length === 0
    this.forcedBy.set(open ^ 1, isFinal ? this.withoutTrueLiterals(nogood) : nogood)
  }

  private withoutTrueLiterals(nogood: Nogood): Nogood {
    const proofs = nogood.literals.flatMap((literal) => this.forcedBy.get(literal) ?? [])
    return {
      literals: nogood.literals.filter((literal) => !this.isTrue(literal)),
      premises: [nogood, ...proofs],
    }
  }

  /** Returns a nogood whose literals are all true, if the consequences of the trail include one. */
  private propagate(): Nogood | undefined {
    while (this.propagated < this.trail.length) {
      const literal = this.trail[this.propagated++] as number
      const cycle = this.addEdges(literal)
      if (cycle !== undefined) return nogoodOf(cycle)
      for (const nogood of this.learned.get(literal) ?? []) {
        const open = this.onlyOpenLiteral(nogood)
        if (open === -1) return nogood
        if (open !== undefined) this.force(open, nogood)
      }
    }
    return undefined
  }

  /** Returns -1 if all literals are true, and undefined if one is false or several have no value. */
  private onlyOpenLiteral({ literals }: Nogood): number | undefined {
    let open = -1
    for (const literal of literals) {
      this.budget.spend(1)
      if (this.isTrue(literal)) continue
      if (open >= 0 || this.isTrue(literal ^ 1)) return undefined
      open = literal
    }
    return open
  }

  private resolve(first: Nogood | undefined): void {
    for (let conflict = first; conflict !== undefined; conflict = this.propagate()) {
      const level = this.highestLevel(conflict.literals)
      if (level === 0) {
        this.refutation = cyclesBehind(this.withoutTrueLiterals(conflict))
        return
      }
      const nogood = this.analyse(conflict, level)
      const [open, ...others] = nogood.literals as [number, ...number[]]
      for (const literal of nogood.literals) {
        const nogoods = this.learned.get(literal)
        if (nogoods === undefined) this.learned.set(literal, [nogood])
        else nogoods.push(nogood)
      }
      this.backjump(this.highestLevel(others))
      this.force(open, nogood)
    }
  }

  private highestLevel(literals: readonly number[]): number {
    return literals.reduce((max, literal) => Math.max(max, this.levelOf.get(literal)), 0)
  }

  /** Derives a nogood in which only the first literal is of this level: the first unique implication point. */
  private analyse(conflict: Nogood, level: number): Nogood {
    const seen = new Set<number>()
    const premises: Nogood[] = []
    const older: number[] = []
    let pending = 0
    const include = (nogood: Nogood) => {
      this.budget.spend(stepsPerAllocation * (1 + nogood.literals.length))
      premises.push(nogood)
      for (const literal of nogood.literals) {
        if (seen.has(literal) || !this.isTrue(literal)) continue
        seen.add(literal)
        if (this.levelOf.get(literal) === level) pending++
        else if (this.levelOf.get(literal) > 0) older.push(literal)
        else premises.push(this.forcedBy.get(literal) as Nogood)
      }
    }
    include(conflict)
    for (let i = this.trail.length - 1; ; i--) {
      const literal = this.trail[i] as number
      if (!seen.has(literal)) continue
      if (--pending === 0) return { literals: [literal, ...older], premises }
      include(this.forcedBy.get(literal) as Nogood)
    }
  }
}

function cyclesBehind(conclusion: Nogood): (readonly Reason[])[] {
  const used = new Set([conclusion])
  for (const { premises } of used) for (const premise of premises) used.add(premise)
  return [...used].flatMap(({ cycle }) => (cycle === undefined ? [] : [cycle]))
}
