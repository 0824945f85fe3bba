import { type AnomalyType, orders } from '../anomalies.ts'
import type { Analysis } from '../inference/analysis.ts'
import { needs } from '../inference/dependencies.ts'
import {
  type ConsistencyModel,
  type Criterion,
  criterionOf,
  forbids,
  implies,
  isolationLevels,
  maxOrderOf,
  necessaryModel,
  sufficientModel,
} from '../isolation-levels.ts'
import { outcomes } from '../storage/transaction-table.ts'
import { counterexampleOf } from './counterexample.ts'
import { disjointParts } from './disjoint-parts.ts'
import type { Question } from './execution-graph.ts'
import { type RefutedCase, searchExecution } from './execution-search.ts'
import { explainCounterexample } from './explain-counterexample.ts'
import { StepBudget } from './step-budget.ts'

/** The default budget of a search for a requested model. */
const baseSteps = 50_000_000
const stepsPerOperation = 200

/** The levels that nobody asked for get a small budget each, and none in a large history. */
const maxStepsIfNotRequested = 2_000_000
const maxOperationsIfNotRequested = 50_000

/** What inference has left for the search. */
export interface Inferred {
  readonly analysis: Analysis
  readonly assumed: readonly number[]
  /** The types of cycle whose search reached its limit. */
  readonly cutShort: ReadonlySet<AnomalyType>
}

interface Refutation {
  readonly model: ConsistencyModel
  readonly type: AnomalyType
  readonly question: Question
  readonly cases: readonly RefutedCase[]
}

/**
 * Decides the models that inference has left open, and adds an anomaly for those that are violated.
 * @param maxSteps for each search
 * @returns models that are proved to hold. So are all that they imply.
 */
export function searchLevels(
  inferred: Inferred,
  requested: readonly ConsistencyModel[],
  maxSteps = baseSteps + stepsPerOperation * inferred.analysis.table.operationCount,
): ConsistencyModel[] {
  const search = new LevelSearch(inferred)
  for (const model of requested) {
    // Real time leaves few orders to try, so a stronger level is often the easier one to prove.
    const stronger = implies('strong-snapshot-isolation', model)
      ? 'strong-snapshot-isolation'
      : 'strict-serializable'
    for (const one of [stronger, necessaryModel(model), sufficientModel(model)] as const) {
      if (search.isOpen(model)) search.decide(one, maxSteps)
    }
    for (const one of new Set([necessaryModel(model), sufficientModel(model)])) {
      if (search.isOpen(model)) search.retry(one, maxSteps)
    }
  }
  if (inferred.analysis.table.operationCount <= maxOperationsIfNotRequested) {
    for (const level of isolationLevels.toReversed()) {
      search.decide(level, Math.min(maxSteps, maxStepsIfNotRequested))
    }
  }
  search.report(requested)
  return search.proved
}

class LevelSearch {
  readonly proved: ConsistencyModel[]
  private readonly inferred: Inferred
  private readonly refutations: Refutation[] = []
  private readonly searched = new Set<ConsistencyModel>()

  constructor(inferred: Inferred) {
    this.inferred = inferred
    this.proved = isolationLevels.filter(
      (level) => this.isCheckable(level) && this.isInferred(level) && !this.isViolated(level),
    )
  }

  isOpen(model: ConsistencyModel): boolean {
    return !this.isViolated(model) && !this.proved.some((other) => implies(other, model))
  }

  decide(model: ConsistencyModel, maxSteps: number): void {
    if (maxSteps === 0 || criterionOf(model) === undefined || !this.isUntried(model)) return
    this.searched.add(model)
    const result = this.search(model, this.candidates(), maxSteps)
    if (result.kind === 'found') this.proved.push(model)
    if (result.kind === 'refuted') this.refutations.push(result)
  }

  /** After a search has given up, searches the parts that share no key, and then stronger levels as a proof. */
  retry(model: ConsistencyModel, maxSteps: number): void {
    if (!this.searched.has(model) || !this.isOpen(model)) return
    const whole = this.candidates()
    const parts = disjointParts(this.inferred.analysis.table, whole)
    const open: number[][] = []
    for (const part of parts.length > 1 ? parts : []) {
      const result = this.search(model, part, maxSteps)
      if (result.kind === 'exhausted') open.push(part)
      if (result.kind !== 'refuted') continue
      this.refutations.push(result)
      return
    }
    // Processes and real time join the parts, so a level that respects them is proved only as a whole.
    const isSplit = parts.length > 1 && maxOrderOf(model) === 0
    const stronger = isolationLevels
      .filter((level) => maxOrderOf(level) > 0 && implies(level, model))
      .filter((level) => (isSplit ? this.isCheckable(level) : this.isUntried(level)))
      .reverse()
    const isProved = (part: readonly number[]) =>
      stronger.some((level) => this.search(level, part, maxSteps).kind === 'found')
    if ((isSplit ? open : [whole]).every(isProved)) this.proved.push(model)
  }

  /** A weaker level's violation says more. A stronger one is shown too if it was requested, and is smaller. */
  report(requested: readonly ConsistencyModel[]): void {
    const { analysis } = this.inferred
    const sizes = new Map<AnomalyType, number>()
    // A violated level is not searched, so of two refutations the weaker level's is the later.
    for (const { model, type, question, cases } of this.refutations.toReversed()) {
      const weaker = [...sizes].filter(([other]) => forbids(model, other))
      if (weaker.length > 0 && !requested.includes(model)) continue
      const counterexample = counterexampleOf(question, cases)
      const { length } = counterexample.transactions
      if (weaker.some(([, size]) => size <= length)) continue
      sizes.set(type, length)
      analysis.findings.add(type, () => explainCounterexample(analysis, counterexample))
    }
  }

  private search(model: ConsistencyModel, part: readonly number[], maxSteps: number) {
    const { analysis, assumed } = this.inferred
    const criterion = criterionOf(model) as Criterion
    const question = { analysis, criterion, order: maxOrderOf(model), assumed }
    const type = `${criterion}${orders[question.order]}` as AnomalyType
    return { model, type, question, ...searchExecution(question, part, new StepBudget(maxSteps)) }
  }

  private isUntried(model: ConsistencyModel): boolean {
    return this.isCheckable(model) && !this.searched.has(model) && this.isOpen(model)
  }

  private isViolated(model: ConsistencyModel): boolean {
    return (
      [...this.inferred.analysis.findings.found.keys()].some((type) => forbids(model, type)) ||
      this.refutations.some(({ type }) => forbids(model, type))
    )
  }

  private isCheckable(model: ConsistencyModel): boolean {
    return this.inferred.analysis.table.hasInvocations || maxOrderOf(model) !== needs.realtime
  }

  /** Whether the inferred edges show every violation of a level, whatever the rest of the version order is. */
  private isInferred(level: ConsistencyModel): boolean {
    const { analysis, cutShort } = this.inferred
    if (sufficientModel(level) !== level) return false
    const criterion = criterionOf(level)
    // If rw edges do not count, any topological order of the known edges is a valid version order.
    if (criterion === undefined) return !analysis.findings.found.has('incompatible-order')
    if (analysis.table.model === 'rw-register') return false
    // The same holds for serializability of lists, since appends that nobody read have no readers.
    if (criterion === 'no-serial-order') return true
    const isCutShort = criterion === 'no-consistent-view' && cutShort.has('G-single')
    return !analysis.hasUnorderedAppends && !isCutShort
  }

  private candidates(): number[] {
    const { table } = this.inferred.analysis
    const candidates: number[] = []
    for (let transaction = 0; transaction < table.transactionCount; transaction++) {
      const isEmpty = table.firstOperation.get(transaction) === table.endOperation(transaction)
      if (!isEmpty && table.outcome.get(transaction) !== outcomes.fail) candidates.push(transaction)
    }
    return candidates
  }
}
