import type { Counterexample } from '@quorate/model-checker'
import type { CounterexampleReplay } from '@quorate/model-checker/counterexample/counterexample-replay'
import {
  type ObservedStep,
  observedSteps,
} from '@quorate/model-checker/counterexample/observed-steps'
import { redeliveriesIn } from '@quorate/model-checker/counterexample/redeliveries'
import { diagramOfCounterexample } from '@quorate/model-checker/diagram/counterexample-diagram'
import { openingEventText, secondCopyNote } from '@quorate/model-checker/diagram/path-diagram'
import type { Opening } from '@quorate/model-checker/setup/options'
import { monitoredWorld } from '@quorate/model-checker/setup/world-history'
import { timeSpan } from '@quorate/primitives/quantity'
import type { CheckWorld, NodeId, Protocol } from '@quorate/protocol-api'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { worldFrom } from '@quorate/protocol-api/worlds/world-shape'
import { type MessageDiagram, momentWords } from '@quorate/reports/diagram/message-diagram'
import { explanationOf, withReadFields, withWitnesses } from '@quorate/reports/explanation/assembly'
import { chainStates } from '@quorate/reports/explanation/chain-states'
import type { ExplainedEvent, Explanation } from '@quorate/reports/explanation/explanation'
import {
  goalStates,
  invariantStates,
  withBlamed,
} from '@quorate/reports/explanation/invariant-states'
import { MonitorEvents, monitorOf } from '@quorate/reports/explanation/monitor-events'
import { subjectOf, withRoleNames } from '@quorate/reports/explanation/protocol-names'
import { slotOf } from '@quorate/reports/words/output-words'
import { drawnInWorld } from '@quorate/simulator/explanation/drawn-states'
import { lossRemarksOnSteps } from '@quorate/simulator/explanation/needed-loss'
import type { FaultAction } from '@quorate/simulator/simulation/faults/fault'
import { faultText } from '@quorate/simulator/simulation/faults/fault-table'
import { counterexampleHistory, waitingClients } from './counterexample-history.ts'
import { assumptionsNeededByPath } from './needed-assumptions.ts'

/** Explains a counterexample of the model checker or the deep search, whose replay has violated its property. */
export function explainCounterexample(
  found: Counterexample,
  replay: CounterexampleReplay,
): Explanation {
  const { options, steps, continuation, broken = found } = replay
  const { protocol, nodes, twins = [], attackers = [] } = options
  const { property } = found
  const roles = protocol && rolesOfNodes(protocol, nodes)
  const byzantine = [...twins, ...attackers].map(({ node }) => node)
  const world = protocol && worldFrom(found.world)
  const diagram = diagramOfCounterexample(found, replay)
  const observed = observedSteps(options, found.steps)
  const history =
    protocol && world && property === 'linearizability'
      ? counterexampleHistory(protocol, world, observed)
      : undefined
  const monitored = protocol && world ? monitoredEvents(protocol, world, property, observed) : []
  const invariants = options.invariants ?? protocol?.invariants ?? []
  const invariant = invariants.find((one) => one.property === property)
  const last = (continuation?.steps.at(-1) ?? steps.at(-1))?.nodes ?? replay.opening
  const correct = new Map([...last].filter(([id]) => !byzantine.includes(id)))
  const isStall = found.lasso !== undefined || continuation !== undefined
  const ofChain = chainStates(protocol, property, correct)
  const states = isStall
    ? protocol && goalStates(protocol, property, correct, roles)
    : invariant && !ofChain
      ? invariantStates(invariant, correct, roles)
      : undefined
  const hasEvidence = history !== undefined || monitored.length > 0 || states !== undefined
  const events = hasEvidence || isStall ? monitored : lastOutputs(diagram, broken.nodes)
  // The search has seen the cycle, and says more about it than a replay can.
  const { message } = found.lasso === undefined ? broken : found
  const marked = withWitnesses(withFoldedContinuation(diagram, found.steps.length), [
    ...events.map(({ step }) => step),
    ...(history?.given ?? []).flatMap((one) =>
      [one.call, one.return ?? -1].map((index) => observed[index]?.number),
    ),
  ])
  return explanationOf({
    subject: subjectOf(protocol, found.protocol),
    property,
    because:
      history?.because ??
      withBlamed(protocol ? withRoleNames(message, protocol, property, roles) : message, states),
    operations: history?.operations ?? [],
    events,
    states: states?.texts ?? ofChain ?? [],
    drawnStates: drawnInWorld(options, roles),
    faults: [
      ...diagram.lanes.flatMap(({ name, note }) =>
        note !== undefined && note !== secondCopyNote ? [{ text: `${name} is ${note}` }] : [],
      ),
      ...(world ? clockFaults(world, roles) : []),
      ...openingFaults(options.opening, roles),
      ...faultySteps(found, diagram, redeliveriesIn(options, steps)),
    ],
    diagram: states ? withReadFields(marked, states.fields) : marked,
    neededAssumptions: assumptionsNeededByPath(found, replay),
    remarks: lossRemarksOnSteps(protocol, found.steps),
    isLastStepWrong: !isStall,
    choosesDeliveries: true,
    length: diagram.moments.length,
    waits: isStall ? waitingClients([...observed, ...(continuation?.steps ?? [])]) : undefined,
  })
}

const maxContinuationSteps = 12

/**
 * A stall is caused by the counterexample's own steps. A long fair run after them only shows that it lasts, so only a
 * short cycle at its end stays.
 */
function withFoldedContinuation(diagram: MessageDiagram, ownSteps: number): MessageDiagram {
  const { length } = diagram.moments
  if (length - 1 - ownSteps <= maxContinuationSteps) return diagram
  const cycle = diagram.moments.findIndex(({ notes }) =>
    notes.some(({ kind }) => kind === 'violation'),
  )
  const end = cycle >= 0 && length - 1 - cycle <= maxContinuationSteps ? cycle : length
  const moments = diagram.moments.map((moment, index) =>
    moment.number > ownSteps && index < end ? { ...moment, routine: true as const } : moment,
  )
  return { ...diagram, moments }
}

/** The fewest events that make the property's monitor fail; none if it has no monitor. */
function monitoredEvents(
  protocol: Protocol,
  world: CheckWorld,
  property: string,
  steps: readonly ObservedStep[],
): ExplainedEvent[] {
  const monitor = monitorOf(protocol, property)
  if (!monitor) return []
  const { twins = [], attackers = [] } = world
  const byzantine = new Set([...twins, ...attackers].map(({ node }) => node))
  const { nodes, trueMicros } = monitoredWorld(world, byzantine)
  let event = 0
  const events = new MonitorEvents(monitor, protocol, { nodes, byzantine }, () => event)
  const { observer } = events
  for (const {
    number,
    node,
    invoked,
    outputs,
    replies,
    isCrash,
    isRestart,
    clockMicros,
  } of steps) {
    if (byzantine.has(node)) continue
    event = number
    const moment = { event, timeMicros: trueMicros?.(node, clockMicros) ?? 0 }
    if (isCrash) observer.crashed(node, moment)
    if (isRestart) observer.restarted(node, undefined, moment)
    if (invoked) observer.proposed(node, invoked.command, invoked.request, moment)
    for (const output of outputs) observer.output(node, output, moment)
    for (const { request, outcome } of replies) observer.replied(node, request, outcome, moment)
  }
  return events.fewest(trueMicros !== undefined)
}

/**
 * The standard properties of logs and chains compare outputs. In conflict are the last output of each blamed node, and
 * the first other output for the same slot in the log or the chain.
 */
function lastOutputs(
  { moments, lanes }: MessageDiagram,
  nodes: readonly NodeId[],
): ExplainedEvent[] {
  const outputs = moments.flatMap(({ number: step, marks }) =>
    marks.filter(({ kind }) => kind === 'output').map(({ lane, text }) => ({ step, lane, text })),
  )
  const ofLastStep = outputs.filter(({ step }) => step === moments.at(-1)?.number)
  const pairs = ofLastStep.flatMap((last) => {
    const slot = slotOf(last.text)
    const other = outputs.find(({ text }) => slot && slotOf(text) === slot && text !== last.text)
    return other && other.step < last.step ? [[other, last]] : []
  })
  const blamed = [...new Set(nodes)].flatMap(
    (node) => outputs.findLast(({ lane }) => lane === node) ?? [],
  )
  const conflicting = pairs[0] ?? (blamed.length < 2 ? [] : blamed)
  return conflicting
    .map(({ step, lane, text }) => ({ step, text: `${lanes[lane]?.name} ${text}` }))
    .sort((left, right) => left.step - right.step)
}

function clockFaults(
  { driftPpm = [], jumpMicros = [], jumpAfterMicros = 0 }: CheckWorld,
  roles: NodeRoles,
): ExplainedEvent[] {
  const textOf = (action: FaultAction, nodes: readonly NodeId[]) =>
    faultText({ action, nodes, atMicros: 0, forMicros: undefined }, roles)
  const groupsOf = (values: readonly number[]) =>
    [...new Set(values)]
      .filter((value) => value !== 0)
      .map((value) => {
        const nodes = values.flatMap((one, node) => (one === value ? [node] : []))
        return { value, nodes, target: { kind: 'nodes', nodes } as const }
      })
  return [
    ...groupsOf(driftPpm).map(({ value: ppm, nodes, target }) => ({
      text: textOf({ kind: 'drift', target, ppm }, nodes),
    })),
    ...groupsOf(jumpMicros).map(({ value, nodes, target }) => ({
      text: `${textOf({ kind: 'clock', target, jumpMicros: value }, nodes)}, as soon as the time has passed ${timeSpan(jumpAfterMicros)}`,
    })),
  ]
}

/** The crashes and losses with which a world begins, each kind once. */
function openingFaults(opening: Opening | undefined, roles: NodeRoles): ExplainedEvent[] {
  const faults = (typeof opening === 'object' ? opening : [])
    .filter((event) => 'crash' in event || 'lose' in event)
    .map((event) => openingEventText(event, roles))
  return faults.length === 0 ? [] : [{ step: 0, text: [...new Set(faults)].join('; ') }]
}

function faultySteps(
  { steps }: Counterexample,
  diagram: MessageDiagram,
  redeliveries: readonly number[],
): ExplainedEvent[] {
  return steps.flatMap(({ kind }, index) => {
    const isFault =
      ['crash', 'lose', 'duplicate', 'lie'].includes(kind) || redeliveries.includes(index + 1)
    if (!isFault) return []
    const [text = ''] = momentWords(diagram, index + 1)
    return [{ step: index + 1, text }]
  })
}
