import type { NodeId } from '@quorate/protocol-api'
import { type DescribedStep, describedSteps, type StepBudget } from '../diagram/described-steps.ts'
import { type Row, singleRowsOf } from '../diagram/diagram-rows.ts'
import type { DiagramMoment, MessageDiagram } from '../diagram/message-diagram.ts'
import { stateWords } from '../diagram/state-words.ts'
import type { ExplainedEvent, Explanation } from './explanation.ts'
import { withHighlights } from './highlights.ts'
import { waitsAtEnd } from './waits.ts'

/** What an engine knows about a violation. */
export interface Findings
  extends Pick<Explanation, 'property' | 'faults'>,
    Partial<Pick<Explanation, 'operations' | 'events' | 'states' | 'drawnStates' | 'remarks'>> {
  /** The name of the protocol or the system. */
  readonly subject: string
  /** How the property is violated, as a clause. */
  readonly because: string
  /** The steps that may matter. Those that show the violation are marked as witnesses. */
  readonly diagram: MessageDiagram
  /** The protocol's assumptions that the violation needs broken, each as the rest of "it assumes that". */
  readonly neededAssumptions?: readonly string[]
  /** Whether the diagram's last step is known to violate the property. A stall has no such step. */
  readonly isLastStepWrong: boolean
  /** The number of steps of the whole run. */
  readonly length: number
  /** Whether the run lists its deliveries, so that it may delay or drop a message without a fault. */
  readonly choosesDeliveries?: boolean
  /** Present for a stall: what only this engine knows about who waits. */
  readonly waits?: readonly string[] | undefined
}

/** A report should fit one screen. But a run that is a little longer is shown whole, since any step may be the bug. */
const budgets = {
  run: { maxLines: 34, abridgedLines: 24, columns: 84 },
  stall: { maxLines: 24, abridgedLines: 20, columns: 84 },
  counterexample: { maxLines: 60, abridgedLines: 48, columns: 94 },
  endlessCounterexample: { maxLines: 44, abridgedLines: 28, columns: 94 },
} as const satisfies Record<string, StepBudget>

/** A folded step is kept only if it is this close to a step that is shown. */
const maxFoldedAround = 20
const maxFieldLength = 80

export function explanationOf(findings: Findings): Explanation {
  const { subject, property, because, faults, length, waits, isLastStepWrong } = findings
  const { operations = [], states = [], drawnStates = [], remarks = [] } = findings
  const { diagram, events } = withoutStillClocks(findings)
  const isRun = diagram.moments[0]?.timeMicros !== undefined
  const ofRun = waits ? budgets.stall : budgets.run
  const budget = isRun ? ofRun : waits ? budgets.endlessCounterexample : budgets.counterexample
  // A counterexample begins after the start, which is no step of it.
  const all = withoutVerdict(describedSteps(diagram, budget)).filter(
    ({ number, isFolded }) => isRun || number > 0 || !isFolded,
  )
  const steps = all.filter((_, index) =>
    all
      .slice(Math.max(0, index - maxFoldedAround), index + maxFoldedAround + 1)
      .some(({ isFolded }) => !isFolded),
  )
  const atShownStep = (event: ExplainedEvent) => {
    const shown = steps.find(({ merged }) => merged?.includes(event.step ?? -1))
    return shown ? { ...event, step: shown.number } : event
  }
  const hasEvidence = !waits && operations.length + events.length + states.length > 0
  const undrawn = Math.max(0, length - diagram.moments.length)
  return withPlainSpaces({
    property,
    summary: `${subject} breaks the property ‘${property}’${outsideClause(findings)}: ${because}${/[.?!]$/.test(because) ? '' : '.'}`,
    operations,
    events: events.map(atShownStep),
    states,
    faults: faults.map(atShownStep),
    ...(findings.choosesDeliveries ? lateMessagesIn(diagram) : { hasLateMessages: false }),
    ...(drawnStates.length > 0 && { drawnStates }),
    lanes: diagram.lanes,
    steps: withHighlights(steps, diagram, { isLastStepWrong, hasEvidence }),
    omittedSteps: undrawn + all.length - steps.length,
    waits: waits ? waitsAtEnd(diagram, waits) : [],
    finalStates: stateWords(withoutIdleTimers(diagram), maxFieldLength),
    remarks,
  })
}

function outsideClause({ neededAssumptions = [] }: Findings): string {
  if (neededAssumptions.length === 0) return ''
  const noun = neededAssumptions.length === 1 ? 'assumption' : 'assumptions'
  return `, outside its ${noun} that ${neededAssumptions.join(', and that ')}`
}

/** A world may have clocks that its counterexample never advances. */
function withoutStillClocks({ diagram, events = [] }: Findings) {
  if (
    diagram.moments.some(({ timeMicros, clockMicros }) => timeMicros !== undefined || clockMicros)
  )
    return { diagram, events }
  const moments = diagram.moments.map(({ clockMicros: _, ...moment }) => moment)
  return {
    diagram: { ...diagram, moments },
    events: events.map(({ timeMicros: _, ...event }) => event),
  }
}

function lateMessagesIn(
  diagram: MessageDiagram,
): Pick<Explanation, 'hasLateMessages' | 'hasUndeliveredMessages'> {
  const rows = singleRowsOf(diagram).slice(0, -1)
  const count = (lengthOf: (row: Row) => number) =>
    rows.reduce((sum, row) => sum + lengthOf(row), 0)
  const isTimed = diagram.moments[0]?.timeMicros !== undefined
  const replies = isTimed
    ? count(({ marks }) => marks.filter(({ kind }) => kind === 'reply').length)
    : 0
  const ended = diagram.arrows.filter(
    ({ sent, ended, copy }) => ended !== undefined && sent !== ended && !copy,
  )
  return count(({ sent }) => sent.length) + replies > ended.length
    ? { hasLateMessages: true, hasUndeliveredMessages: true }
    : { hasLateMessages: rows.some(({ isLate }) => isLate) }
}

/** The waits already say which nodes have no timer. */
function withoutIdleTimers(diagram: MessageDiagram): MessageDiagram {
  const finalStates = (diagram.finalStates ?? []).map(({ timers, ...state }) =>
    timers?.length ? { ...state, timers } : state,
  )
  return { ...diagram, finalStates }
}

/** The summary already says what the last step's last note says. */
function withoutVerdict(steps: readonly DescribedStep[]): DescribedStep[] {
  const last = steps.findLastIndex(({ notes }) => notes.at(-1)?.kind === 'violation')
  return steps
    .map((step, index) => (index === last ? { ...step, notes: step.notes.slice(0, -1) } : step))
    .filter(({ event, notes }) => event !== '' || notes.length > 0)
}

/** No-break spaces serve the line breaks of a diagram, and would surprise a program that reads the JSON. */
function withPlainSpaces(explanation: Explanation): Explanation {
  return JSON.parse(JSON.stringify(explanation).replaceAll('\u00a0', ' '))
}

/** Marks these steps as the ones that show the violation. */
export function withWitnesses(
  diagram: MessageDiagram,
  steps: readonly (number | undefined)[],
): MessageDiagram {
  const moments = diagram.moments.map((moment): DiagramMoment => {
    const { routine: _, ...shown } = moment
    return steps.includes(moment.number) ? { ...shown, witness: true } : moment
  })
  return { ...diagram, moments }
}

/**
 * Puts the changes of the fields that an invariant or a goal reads before all others, and marks the last change of each
 * as a witness. The final states leave these fields out, since they are listed as evidence.
 * @param fields by node
 */
export function withReadFields(
  diagram: MessageDiagram,
  fields: ReadonlyMap<NodeId, readonly string[]>,
): MessageDiagram {
  const rootOf = (path: string) => path.replace(/[.[].*/s, '')
  const read = new Set([...fields.values()].flat())
  const lastChanges = new Map<string, number>()
  const laneOf = new Map(diagram.arrows.map(({ ended, toLane }) => [ended, toLane]))
  const moments = diagram.moments.map((moment, index): DiagramMoment => {
    const { changes, marks, number } = moment
    if (!changes) return moment
    const node = Number(diagram.lanes[laneOf.get(index) ?? marks[0]?.lane ?? -1]?.label)
    for (const name of changes.map(({ field }) => rootOf(field)))
      if (fields.get(node)?.includes(name)) lastChanges.set(`${node} ${name}`, number)
    const rank = ({ field }: { readonly field: string }) => Number(!read.has(rootOf(field)))
    return { ...moment, changes: changes.toSorted((left, right) => rank(left) - rank(right)) }
  })
  const finalStates = (diagram.finalStates ?? []).map((state) => {
    const listed = fields.get(Number(diagram.lanes[state.lane]?.label)) ?? []
    const others = Object.entries(state.fields).filter(([name]) => !listed.includes(name))
    return { ...state, fields: Object.fromEntries(others) }
  })
  return withWitnesses({ ...diagram, moments, finalStates }, [...lastChanges.values()])
}
