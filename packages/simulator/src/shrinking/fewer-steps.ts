import { causalOrderOf } from '../causality/index.ts'
import { scriptedClientsOf } from '../experiments/clients/clients.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import { definitionOf } from '../simulation/faults/fault-table.ts'
import type { Step } from '../simulation/steps/step.ts'
import { formatStep } from '../simulation/steps/step-spec.ts'
import { type RecordedStep, recordedSteps } from './recorded-steps.ts'
import type { FailingRun } from './reduction.ts'
import { type Candidate, edited, fewest, type Reductions, type Search } from './reduction.ts'
import { categoriesOf, happensMicros, inOrder, isToItself } from './step-categories.ts'

/** Each round divides the chunk length by this. */
const pieceDivisor = 4

/**
 * Turns a run into its list of steps, then removes as many as it can. Removing a step also removes those that
 * depend on it, and those that can no longer have caused the violation.
 */
export class FewerSteps {
  private readonly search: Search
  /**
   * The number of steps outside the violation's causal past that were found to be needed. There may be some:
   * a checker may compare with events that its witness does not name.
   */
  private neededOutsidePast = 0

  constructor(search: Search) {
    this.search = search
  }

  private get list(): readonly Step[] {
    return this.search.best().plan.steps ?? []
  }

  /**
   * A reply to a protocol's own command is removed only with its request. Otherwise the history would have unknown outcomes
   * that the bug does not need.
   */
  private isKept({ kind }: Step): boolean {
    return kind === 'answer' && this.search.best().plan.workload === 'commands'
  }

  /** The steps that may have caused the violation, and those that are kept anyway. */
  private pastAmong(recorded: readonly RecordedStep[]): Step[] {
    const past = pastOfViolation(this.search.best())
    return inOrder(
      recorded
        .filter(
          ({ step, event }) => !past || event === undefined || past.has(event) || this.isKept(step),
        )
        .map(({ step }) => step),
    )
  }

  /** Converts the run to an explicit list of its steps. */
  *listed(): Reductions {
    const { search } = this
    if (!(yield { scenario: search.best().scenario, recordSendings: true })) return
    const all = recordedSteps(search.best().experiment)
    const recorded = all.filter(({ step }) => !isToItself(step))
    const past = this.pastAmong(recorded)
    const lists = [past, stepsOf(recorded)]
    // Unless it is listed, a node's message to itself overtakes the messages that waited while the node was busy.
    if (all.length > recorded.length) lists.push(stepsOf(all))
    // The steps give each message's arrival time, so message faults are no longer needed.
    const { plan } = search.best()
    const faults = plan.faults.filter(
      ({ action }) => !('message' in action || definitionOf(action).changesDeliveries),
    )
    // They also list the scripted requests.
    const clients = plan.requests && {
      requests: [],
      clients: plan.clients + scriptedClientsOf(plan),
    }
    for (const steps of lists) {
      const changes = {
        steps: texts(steps),
        faults: faults.map(formatFault),
        commands: [],
        ...clients,
      }
      const candidate = edited(search.best(), changes)
      if (yield { ...candidate, recordSendings: true }) return
    }
  }

  /**
   * Removes whole categories of steps, then commands with their consequences, then ever shorter chunks of the
   * list, down to single steps.
   */
  *inPieces(): Reductions {
    yield* this.keepPast()
    for (const sort of categoriesOf(this.list)) {
      const left = this.list.filter((step) => !sort(step) || this.isKept(step))
      if (left.length < this.list.length && (yield this.with(left))) yield* this.keepPast()
    }
    const asks = this.list.filter(({ kind }) => kind === 'ask')
    const others = this.list.filter(({ kind }) => kind !== 'ask')
    yield* fewest(this.search, asks, (part) => this.with(inOrder([...part, ...others])))
    yield* this.keepPast()
    for (let size = this.list.length; size > 1; ) {
      size = Math.ceil(size / pieceDivisor)
      for (let end = this.list.length; end > 0; )
        end = yield* this.withoutPiece(Math.max(0, end - size), end)
    }
  }

  /**
   * Removes single steps, starting at the end, where steps have fewer consequences. Repeats until no
   * remaining step can be removed.
   */
  *oneByOne(): Reductions {
    let end = this.list.length
    for (let fruitless = 0; fruitless < this.list.length; ) {
      const { length } = this.list
      if (end === 0) end = length
      end = yield* this.withoutPiece(end - 1, end)
      fruitless = this.list.length < length ? 0 : fruitless + 1
    }
  }

  /** @returns the index of the removed chunk in the remaining list */
  private *withoutPiece(start: number, end: number): Generator<Candidate, number, boolean> {
    const { list } = this
    const sinceMicros = happensMicros(list[start] as Step)
    const left = list.filter((step, i) => i < start || i >= end || this.isKept(step))
    if (left.length === list.length || !(yield this.with(left))) return start
    yield* this.keepPast()
    const before = this.list.findIndex((step) => happensMicros(step) >= sinceMicros)
    return Math.min(start, before < 0 ? this.list.length : before)
  }

  /**
   * Keeps only the steps in the violation's causal past. If that loses the violation, keeps all steps that
   * still happened. A step no longer happens if it depends on a removed one.
   */
  private *keepPast(): Reductions {
    const { experiment } = this.search.best()
    if (!experiment.world.journal) return
    const listed = new Set(texts(this.list.filter(isToItself)))
    const recorded = recordedSteps(experiment).filter(
      ({ step }) => !isToItself(step) || (listed.size > 0 && listed.has(formatStep(step))),
    )
    const past = this.pastAmong(recorded)
    const { length } = this.list
    const others = recorded.length - past.length
    if (others > this.neededOutsidePast && past.length < length) {
      if (yield this.with(past)) return
      this.neededOutsidePast = others
    }
    if (recorded.length < length) yield this.with(stepsOf(recorded))
  }

  private with(steps: readonly Step[]): Candidate {
    const best = this.search.best()
    const { scenario } = edited(best, { steps: texts(steps) })
    const plan = { ...best.plan, scenario, steps }
    return { scenario, plan, onlyDropsSteps: true, recordSendings: true }
  }
}

/** The events that may have caused the violation; undefined if its witness names no events. */
function pastOfViolation({ experiment, property }: FailingRun): ReadonlySet<number> | undefined {
  const { world: simulator } = experiment
  const events = (property.witness?.events ?? []).filter((event) => event < simulator.trace.length)
  if (events.length === 0) return undefined
  const order = causalOrderOf(simulator)
  return new Set(events.flatMap((event) => [...order.past(event).events, event]))
}

function stepsOf(recorded: readonly RecordedStep[]): Step[] {
  return inOrder(recorded.map(({ step }) => step))
}

/** Hundreds of candidates have nearly the same steps. */
const knownTexts = new WeakMap<Step, string>()

function texts(steps: readonly Step[]): string[] {
  return steps.map((step) => {
    const known = knownTexts.get(step)
    if (known !== undefined) return known
    const text = formatStep(step)
    knownTexts.set(step, text)
    return text
  })
}
