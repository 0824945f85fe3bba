import { timeSpan, timeText } from '@quorate/primitives/quantity'
import type { Operation } from '@quorate/properties/history'
import { keyValueModel } from '@quorate/properties/linearizability/key-value-model'
import { commandText, resultText } from '@quorate/properties/operation-text'
import { isStateProperty } from '@quorate/protocol-api/contract/chain-state'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import { brokenByDuplicate } from '@quorate/protocol-api/system-model/assumptions'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { singleRowsOf } from '@quorate/reports/diagram/diagram-rows'
import { endingLine, type MessageDiagram } from '@quorate/reports/diagram/message-diagram'
import { rowWords } from '@quorate/reports/diagram/row-words'
import { explanationOf, withReadFields } from '@quorate/reports/explanation/assembly'
import { chainStates } from '@quorate/reports/explanation/chain-states'
import {
  linearizabilityEvidence,
  type OperationEvidence,
  type WordedOperation,
} from '@quorate/reports/explanation/explained-operations'
import type { ExplainedEvent, Explanation } from '@quorate/reports/explanation/explanation'
import {
  goalStates,
  invariantStates,
  withBlamed,
} from '@quorate/reports/explanation/invariant-states'
import { MonitorEvents, monitorOf } from '@quorate/reports/explanation/monitor-events'
import { subjectOf, withRoleNames } from '@quorate/reports/explanation/protocol-names'
import { brokenIn, drawnViolation } from '../diagram/run-diagram.ts'
import { advanceTo } from '../diagram/run-effects.ts'
import { Experiment, type PropertyReport } from '../experiments/index.ts'
import { formatStrategy } from '../experiments/scenario/format-strategy.ts'
import { brokenAssumptionsOf } from '../experiments/verdict/broken-assumptions.ts'
import { messageWithoutWait } from '../experiments/verdict/progress.ts'
import { membersOf } from '../experiments/verdict/properties.ts'
import { faultText } from '../simulation/faults/fault-table.ts'
import { whyMissed } from '../simulation/faults/missed-fault.ts'
import type { DelayPattern } from '../simulation/network/extreme-delays.ts'
import { defaultDelayBound, delayPatternOf } from '../simulation/network/synchrony.ts'
import type { Simulator } from '../simulation/simulator.ts'
import type { Answers } from '../simulation/workload/answers.ts'
import { drawnInRun } from './drawn-states.ts'
import { assumptionsNeededByRun } from './needed-assumptions.ts'
import { lossRemarksOnRun } from './needed-loss.ts'

const notShrunk =
  'This run is not shrunk, so the violation may need only a few of its faults and steps.'

/**
 * Explains the violation of a simulated run. This repeats the run twice, because a trace does not keep the
 * contents of messages.
 * @returns undefined if the run has no violation, or does not repeat
 */
export function explainRun(experiment: Experiment): Explanation | undefined {
  const broken = brokenIn(experiment)
  if (!broken?.witness) return undefined
  const { plan } = experiment
  const original = experiment.world.trace
  const { protocol } = plan
  const { name, kind, witness } = broken
  const roles = rolesOfNodes(protocol, plan.nodes)
  const { simulator, monitored } = recordedAgain(experiment, name)
  if (simulator.trace.length <= original.length && simulator.trace.hash !== original.hash)
    return undefined
  const history = name === 'linearizability' ? historyEvidence(experiment, simulator) : undefined
  const steps = history?.steps ?? (monitored.length > 0 ? monitored.map(stepOf) : witness.events)
  const shown: PropertyReport = { ...broken, witness: { ...witness, events: steps } }
  const drawn = drawnViolation(plan, simulator, shown)
  if (!drawn) return undefined
  const { diagram, replayed } = drawn
  const invariant = protocol.invariants.find(({ property }) => property === name)
  const correct = replayed.world.correct()
  const ofChain = chainStates(protocol, name, correct)
  const states =
    invariant && !ofChain
      ? invariantStates(invariant, correct, roles)
      : goalStates(protocol, name, correct, roles)
  const hasEvidence = history !== undefined || monitored.length > 0 || states !== undefined
  const last = diagram.moments.at(-1)?.number ?? 0
  const duplicates = plan.steps ? duplicatesIn(diagram) : []
  const { neededAssumptions, remarks } = outsideOf(experiment, name, duplicates.length > 0)
  return explanationOf({
    subject: subjectOf(protocol, plan.scenario.protocol),
    property: name,
    because:
      history?.because ??
      withBlamed(withRoleNames(messageWithoutWait(witness), protocol, name, roles), states),
    operations: history?.operations ?? [],
    events: hasEvidence ? monitored : witnessEvents(diagram, witness.events),
    states: states?.texts ?? ofChain ?? [],
    drawnStates: drawnInRun(plan, roles),
    faults: [...faultsOf(experiment, simulator.trace.at(last).timeMicros), ...duplicates].sort(
      (left, right) => (left.timeMicros ?? -1) - (right.timeMicros ?? -1),
    ),
    diagram: states ? withReadFields(diagram, states.fields) : diagram,
    neededAssumptions,
    remarks: [
      ...remarks,
      ...lossRemarksOnRun(experiment, name),
      ...(plan.chaos ? [notShrunk] : []),
    ],
    isLastStepWrong: kind === 'safety' && steps.includes(last),
    choosesDeliveries: plan.steps !== undefined,
    // The starts of all nodes are one step.
    length: last + 2 - plan.nodes,
    waits: kind === 'liveness' && witness.events.length === 0 ? waitingClient(witness) : undefined,
  })
}

/**
 * The assumptions for the headline, and remarks on all that the run breaks. A chain's state needs no assumption.
 * @param listsDuplicate whether a listed step among the causes delivers a message again
 */
function outsideOf(experiment: Experiment, property: string, listsDuplicate: boolean) {
  const { plan, faults } = experiment
  if (isStateProperty(plan.protocol, property)) return { neededAssumptions: [], remarks: [] }
  const ofSteps = listsDuplicate ? (brokenByDuplicate(plan.protocol) ?? []) : []
  const neededAssumptions = [
    ...new Set(assumptionsNeededByRun(experiment, property).concat(ofSteps)),
  ]
  const remarks = brokenAssumptionsOf(plan, faults.injected).map(
    (what) => `Outside the assumptions: ${what}.`,
  )
  if (remarks.length > 0 && neededAssumptions.length === 0)
    remarks.push('The property is also violated in a run that stays within the assumptions.')
  return { neededAssumptions, remarks }
}

function waitingClient({ stalled }: NonNullable<PropertyReport['witness']>): string[] {
  if (!stalled) return []
  return [`client ${stalled.client} has waited for a result since ${timeText(stalled.sinceMicros)}`]
}

const stepOf = ({ step }: ExplainedEvent) => step as number

/** Repeats a run with its trace and causes, and with the events that the property's monitor needs to fail. */
function recordedAgain({ plan, world: simulator }: Experiment, property: string) {
  const monitor = monitorOf(plan.protocol, property)
  let again: Experiment | undefined
  const events =
    monitor &&
    new MonitorEvents(
      monitor,
      plan.protocol,
      membersOf(plan),
      () => again?.world.trace.current ?? 0,
    )
  const observers = events ? [events.observer] : []
  again = new Experiment(plan, { recordTrace: true, recordCauses: true, observers })
  advanceTo(again, simulator.trace.length)
  return { simulator: again.world, monitored: events?.fewest(true) ?? [] }
}

/** The events that a checker names, by their outputs and replies if they have any. */
function witnessEvents(diagram: MessageDiagram, events: readonly number[]): ExplainedEvent[] {
  // A single event is the last of the causes anyway.
  if (new Set(events).size < 2) return []
  const laneName = (lane: number) => diagram.lanes[lane]?.name
  return singleRowsOf(diagram).flatMap((row) => {
    const { number: step, timeMicros = 0 } = diagram.moments[row.index] ?? {}
    if (step === undefined || !events.includes(step)) return []
    const outputs = row.marks.filter(({ kind }) => kind === 'output' || kind === 'reply')
    const last = outputs.at(-1)
    const texts = outputs.slice(-maxOutputs).map(({ text }) => text)
    const text = last
      ? `${laneName(last.lane)} ${texts.join('; ')}`
      : rowWords(diagram, [row])[0]?.event
    return text ? [{ step, timeMicros, text }] : []
  })
}

const maxOutputs = 3

type TimedOperation = Operation<unknown, unknown>

/** The fewest operations of the clients' history that are not linearizable, and the steps that show them. */
function historyEvidence({ clients }: Experiment, simulator: Simulator) {
  const { keyValue, commands, listed } = clients
  const withSteps = (evidence: OperationEvidence<TimedOperation> | undefined, answers: Answers) =>
    evidence && {
      ...evidence,
      steps: withRoomForCauses(stepsOf(evidence.given, answers, simulator)),
    }
  const model = commands?.model
  if (commands && model) {
    const evidence = linearizabilityEvidence({
      operations: commands.history.history(),
      model: model.sequential,
      wordsOf: (operation) => timed(operation, model.wordsOf(operation)),
      expectedResult: (violation) => model.expectedResult(violation),
      expectedText: (violation) => model.expectedText(violation),
    })
    return withSteps(evidence, commands.answers)
  }
  const ofStore = keyValue ?? listed
  if (!ofStore) return undefined
  const evidence = linearizabilityEvidence({
    operations: ofStore.history.history(),
    model: keyValueModel,
    wordsOf: (operation) =>
      timed(operation, {
        request: commandText(operation.command),
        result: operation.result && resultText(operation.result),
      }),
  })
  return withSteps(evidence, ofStore.answers)
}

const maxShownOperations = 6

/** The replies to a long list of operations would fill the diagram, so only the last two are sure to be shown. */
function withRoomForCauses(steps: number[]): number[] {
  return steps.length > maxShownOperations ? steps.slice(-2) : steps
}

function timed(
  { client, call, return: end }: TimedOperation,
  { request, result }: { readonly request: string; readonly result: string | undefined },
): WordedOperation {
  const called = { client: `client ${client}`, request, call, callMicros: call }
  if (end === undefined || result === undefined) return { ...called, outcome: 'unknown' }
  return { ...called, outcome: 'ok', result, return: end, returnMicros: end }
}

/** For each operation, the event of its reply. For one without a reply, the event in which it first reached a node. */
function stepsOf(
  operations: readonly TimedOperation[],
  answers: Answers,
  simulator: Simulator,
): number[] {
  const { trace, options } = simulator
  const arrivalOf = ({ client, call }: TimedOperation) => {
    for (let event = 0; event < trace.length; event += 1) {
      const { kind, peer, timeMicros } = trace.at(event)
      if (kind === 'propose' && peer % options.clients === client && timeMicros >= call)
        return event
    }
    return []
  }
  return operations
    .flatMap((one) => answers.to(one.client, one.call)?.event ?? arrivalOf(one))
    .sort((left, right) => left - right)
}

/** A list of steps can deliver a message twice without an injected fault. */
function duplicatesIn(diagram: MessageDiagram): ExplainedEvent[] {
  return diagram.arrows.flatMap((arrow) => {
    const moment = diagram.moments[arrow.ended ?? -1]
    if (!arrow.copy || !moment) return []
    const { who, what } = endingLine(diagram, arrow, '')
    const text = `${who} ${what}`
    return { step: moment.number, timeMicros: moment.timeMicros ?? 0, text }
  })
}

/** The Byzantine nodes, and the faults that struck until this time. */
const inexactClocksText =
  'the clocks drift, as in earlier releases; for exact clocks, set inexactClocks: false in the scenario'

const delayWords: { readonly [Pattern in DelayPattern]: (bound: string) => string } = {
  fast: (bound) => `every message arrives at once, although Δ is ${bound}`,
  slow: (bound) => `every message takes Δ, which is ${bound}`,
  mixed: (bound) => `each message arrives at once or after Δ, which is ${bound}`,
  links: (bound) => `each link delivers at once or after Δ, which is ${bound}`,
}

function faultsOf({ plan, faults }: Experiment, untilMicros: number): ExplainedEvent[] {
  const roles = rolesOfNodes(plan.protocol, plan.nodes)
  const byzantine = [...plan.byzantine].map(([node, strategy]) => ({
    text: `${nodeName(roles, node)} is Byzantine: ${formatStrategy(strategy)}`,
  }))
  const struck = faults.injected
    .filter(({ atMicros, action }) => atMicros <= untilMicros && action.kind !== 'reseed')
    .filter((fault) => whyMissed(fault) === undefined)
    .map((fault) => {
      const { forMicros, atMicros: timeMicros, action } = fault
      const lasts = forMicros !== undefined && !('message' in action)
      return {
        timeMicros,
        text: faultText(fault, roles) + (lasts ? `, for ${timeSpan(forMicros)}` : ''),
      }
    })
  const pattern = delayPatternOf(plan.synchrony)
  const bound = timeSpan(defaultDelayBound(plan.network))
  const delays = pattern ? [{ text: delayWords[pattern](bound) }] : []
  const drift = plan.scenario.inexactClocks ? [{ text: inexactClocksText }] : []
  return [...byzantine, ...delays, ...drift, ...struck]
}
