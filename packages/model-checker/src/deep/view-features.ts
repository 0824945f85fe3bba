import { type AnyNode, maxOf, mix } from '@quorate/protocol-api'
import { argumentOf, kindOf } from '../node/local-event.ts'
import { decides } from '../node/step-outcome.ts'
import { type Features, messageAbstractions } from './features.ts'
import type { MadeMove, Run } from './run.ts'
import type { Runner } from './runner.ts'
import type { Views } from './views.ts'

/** What the correct nodes have done in one view. */
interface ViewSummary {
  /** By value: the votes for it, each as its sender and its phase. */
  readonly votes: Map<number, Set<number>>
  /** How many views earlier the certificate of the leader's proposal was made. */
  gap?: number
}

/** Published counterexamples have at most about this many views. */
const maxViews = 5
const maxGap = 3

/**
 * The features of a run's last views. The states of the nodes do not show what has happened in a view: a quorum may
 * have voted for a value without any node having seen that.
 */
export class ViewFeatures<N extends AnyNode> {
  readonly #runner: Runner<N>
  readonly #views: Views<N>
  readonly #correct: readonly number[]
  readonly #messageIn: ReturnType<typeof messageAbstractions>
  readonly #firstView: number

  constructor(runner: Runner<N>, views: Views<N>) {
    this.#runner = runner
    this.#views = views
    this.#correct = runner.setup.world.nodes.filter((node) => runner.isCorrect(node))
    this.#messageIn = messageAbstractions(runner.setup)
    this.#firstView = views.latest(runner.initial, this.#correct)
  }

  /** For the last two views: which value got the most votes, and how many. */
  readonly votes: Features = oncePerRun((run) => {
    const view = this.#views.latest(run, this.#correct)
    if (view > this.#firstView + maxViews) return undefined
    const summaries = this.#summariesOf(run.moves())
    const values = [run.decision]
    let feature = mix(view, Number(run.decision === 0))
    for (const earlier of [view - 1, view - 2]) {
      const [value, votes] = favouriteOf(summaries.get(earlier))
      if (!values.includes(value)) values.push(value)
      feature = mix(mix(feature, votes > 0 ? values.indexOf(value) : -1), votes)
    }
    return feature
  })

  /**
   * For the last three views up to the first commit: whether the nodes have voted, and whether the proposal extends the
   * view just before or leaves a gap. Ranks alone would not tell the views 1, 2, 3 from the views 1, 3, 5.
   */
  readonly gaps: Features = oncePerRun((run) => {
    const moves = run.moves()
    const end = moves.findIndex(
      ({ slot, outcome }) => this.#runner.isCorrect(slot) && decides(outcome),
    )
    const summaries = this.#summariesOf(end < 0 ? moves : moves.slice(0, end))
    const voted = [...summaries].filter(([, summary]) => favouriteOf(summary)[1] > 0)
    const last = maxOf(
      voted.map(([view]) => view),
      0,
    )
    const gapAt = (view: number) => voted.find(([one]) => one === view)?.[1].gap ?? 0
    return [last, last - 1, last - 2].map(gapAt).reduce(mix, Number(end < 0))
  })

  /** By view. */
  #summariesOf(moves: readonly MadeMove[]): Map<number, ViewSummary> {
    const views = this.#views
    const summaries = new Map<number, ViewSummary>()
    const summaryOf = (envelope: number) => {
      const view = views.ofMessage(envelope) ?? -1
      if (!summaries.has(view)) summaries.set(view, { votes: new Map() })
      return summaries.get(view) as ViewSummary
    }
    this.#runner.countSteps(moves.length >> 3)
    for (const { slot, event, outcome } of moves) {
      if (!this.#runner.isCorrect(slot) || outcome.sent.length === 0) continue
      for (const envelope of outcome.sent) {
        const [{ votes }, [value]] = [summaryOf(envelope), this.#messageIn(envelope).values]
        if (value === undefined) continue
        votes.set(value, (votes.get(value) ?? new Set()).add(mix(views.phaseOf(envelope).id, slot)))
      }
      const received = argumentOf(event)
      if (kindOf(event) !== 'deliver' || !views.phaseOf(received).isOfLeader) continue
      const view = views.ofMessage(received) as number
      const earlier = this.#messageIn(received).numbers.filter((number) => number < view)
      summaryOf(received).gap ??= Math.min(view - maxOf(earlier, this.#firstView - 1), maxGap)
    }
    summaries.delete(-1)
    return summaries
  }
}

/** The value with the most votes, and their number. A single vote counts as none, since it is only the leader's. */
function favouriteOf(summary: ViewSummary | undefined): [value: number, votes: number] {
  const [first] = [...(summary?.votes ?? [])].sort(([, left], [, right]) => right.size - left.size)
  return first && first[1].size > 1 ? [first[0], first[1].size] : [0, 0]
}

/** A feature of a whole run, which is the same for all slots. */
function oncePerRun(featureOf: (run: Run) => number | undefined): Features {
  let last: MadeMove | undefined
  return (run, _slot, report) => {
    const feature = run.last === last ? undefined : featureOf(run)
    last = run.last
    if (feature !== undefined) report(feature)
  }
}
