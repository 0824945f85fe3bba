import { timeSpan } from '@quorate/primitives/quantity'
import type { Micros } from '@quorate/protocol-api'
import { explanationOf } from '@quorate/reports/explanation/assembly'
import { positioned } from '@quorate/reports/explanation/explained-operations'
import type { ExplainedEvent, Explanation } from '@quorate/reports/explanation/explanation'
import { type DelayKind, parseDelayName } from '../harness/delays.ts'
import type { TestFault } from '../harness/test-fault.ts'
import type { TestRun } from '../harness/test-run.ts'
import { plainWords, wordedOperation } from '../history/operation-words.ts'
import { type Operation, operationsOf } from '../history/operations.ts'
import type { HistoryEvent } from '../messages/workload.ts'
import { type CausalEvents, causalEvents } from './causal-events.ts'
import { faultWords } from './event-words.ts'
import { holderEvidenceOf, holderOperations, unfencedRemarks } from './holder-evidence.ts'
import { HostNames } from './host-names.ts'
import { errorIn, logExcerpt } from './log-excerpt.ts'
import { firstViolation } from './report.ts'
import {
  type CheckedRun,
  type HarshModel,
  operationsInEvidence,
  type Shrunk,
  schedulesPerModel,
} from './shrink.ts'
import { drawEvents } from './test-diagram.ts'

/** This many events before and after each cause are kept as folded steps. */
const foldedAround = 20
const maxCauses = 2_000
const maxOperations = 24

/**
 * Explains the violation of a test.
 * @param subject the name of the system or the program
 * @returns undefined if the run has no violation
 */
export function explainTest(
  checked: CheckedRun | Shrunk,
  subject: string,
): Explanation | undefined {
  const { run, report } = checked
  const violation = firstViolation(report)
  if (!violation) return undefined
  const { name, detail = 'it does not hold' } = violation
  const names = new HostNames(run)
  const { history } = run.clients
  const clientOf = (invocation: HistoryEvent) => names.of(senderOf(run, invocation))
  const found = run.workload.evidenceOf?.(name, history, run.plan.settings, clientOf)
  const evidence = found
    ? operationsOf(history).filter(({ invocation }) =>
        found.given.some(({ call }) => call === invocation.index),
      )
    : operationsInEvidence(checked).slice(-maxOperations)
  const ofHolders = holderEvidenceOf(run, name)
  const causal = causalEvents(run, violation, evidence, found !== undefined)
  const builder = drawEvents(run, drawnEvents(causal), causal)
  builder.note('violation', detail)
  const isSystem = run.connections !== undefined
  const worded = (one: Operation) =>
    wordedOperation(one, clientOf(one.invocation), plainWords(one, isSystem))
  const waits = found || run.failure ? [] : waitsIn(run, evidence, clientOf)
  const blamed = report.silentNodes[0]?.node ?? report.properties.find((one) => one.node)?.node
  const log = ofHolders ? undefined : run.nodes.get(blamed ?? '')
  const hasJustLogged = run.trace.events[causal.failure ?? -1]?.log !== undefined
  const error = log && hasJustLogged && run.failure?.kind === 'exit' ? errorIn(log.log) : undefined
  const shrunk = 'needs' in checked ? checked : undefined
  const operations =
    found?.operations ??
    (ofHolders && holderOperations(run, ofHolders, names)) ??
    positioned(evidence.map(worded), -1)
  const diagram = builder.build(name)
  const last = diagram.moments.at(-1)
  const endsWithWrongResult = last?.witness === true && operations.some(({ isWrong }) => isWrong)
  return explanationOf({
    subject,
    property: name,
    because: found?.because ?? names.inDetail(detail, name) + (error ? `, after ${error}` : ''),
    operations,
    faults: [...faultsOf(run, names, causal.end), ...(shrunk ? delaysOf(shrunk, names) : [])],
    diagram,
    isLastStepWrong: waits.length === 0 && (last?.number === causal.failure || endsWithWrongResult),
    length: causal.end + 1,
    waits: waits.length > 0 ? waits.map((text) => names.within(text)) : undefined,
    remarks: [
      ...causal.silences.map(({ sentence }) => names.within(sentence)),
      ...(ofHolders ? unfencedRemarks(run, ofHolders) : []),
      ...(shrunk ? [...outageSentences(shrunk), ...modelSentences(shrunk)] : []),
      ...(log ? [logExcerpt(names.of(log.name), log.log, isSystem).join('\n')] : []),
    ],
  })
}

/** The host of a system's client, or one of Maelstrom's clients. */
function senderOf({ connections, clients, trace }: TestRun, { node, index }: HistoryEvent): string {
  return connections ? node : (trace.events[clients.traceEvents[index] ?? -1]?.who ?? node)
}

function drawnEvents({ causes, end }: CausalEvents): number[] {
  const drawn = new Set<number>()
  for (const cause of [...causes].sort((left, right) => left - right).slice(-maxCauses)) {
    const last = Math.min(end, cause + foldedAround)
    for (let event = Math.max(0, cause - foldedAround); event <= last; event += 1) drawn.add(event)
  }
  return [...drawn].sort((left, right) => left - right)
}

/** The final requests that never succeeded, and the connections on which a host may wait for ever. */
function waitsIn(
  { connections }: TestRun,
  evidence: readonly Operation[],
  clientOf: (invocation: HistoryEvent) => string,
): string[] {
  const unserved = evidence
    .filter(({ invocation, completion }) => invocation.isFinal && completion.type !== 'ok')
    .map(
      ({ invocation, completion }) =>
        `${clientOf(invocation)} still waits for the result of ${invocation.f}; its last attempt ended with ${completion.error}`,
    )
  return [...unserved, ...(connections?.halfOpen ?? [])]
}

/** The faults that struck, the writes that they lost, and how processes have ended and come back, up to an event. */
function faultsOf(run: TestRun, names: HostNames, end: number): ExplainedEvent[] {
  const { injector, trace, supervisor, restored } = run
  const endMicros =
    trace.length > trace.events.length ? Infinity : (trace.events[end]?.atMicros ?? 0)
  const struck = injector.struck.map((fault) => ({
    timeMicros: fault.atMicros,
    text:
      faultWords(fault, false, names.roles) + durationClause(fault, injector.lastedMicrosOf(fault)),
  }))
  const lost = injector.lostWrites.map(({ atMicros, node, what }) => ({
    timeMicros: atMicros,
    text: `${names.of(node)}’s disk: ${what}`,
  }))
  const killed = supervisor.exits
    .filter(({ shutdown }) => shutdown === 'killed')
    .map(({ atMicros, node }) => ({
      timeMicros: atMicros,
      text: `${names.of(node)} is killed, since its grace period is over`,
    }))
  const restarts = restored.restarts.map(({ atMicros, node, what }) => ({
    timeMicros: atMicros,
    text: `${names.of(node)} ${what}`,
  }))
  // Two triggers may inject the same fault at the same moment, which is one event to a reader.
  const distinct = new Map(struck.map((one) => [`${one.timeMicros} ${one.text}`, one])).values()
  return [...fullHourOf(run), ...distinct, ...lost, ...killed, ...restarts]
    .filter(({ timeMicros }) => timeMicros <= endMicros)
    .sort((left, right) => left.timeMicros - right.timeMicros)
}

const microsPerHour = 3_600_000_000

/** The first full hour, if the plan has set the wall clocks. */
function fullHourOf({ plan: { wallStartMicros }, timeline }: TestRun) {
  if (wallStartMicros === undefined) return []
  const wallMicros = wallStartMicros + timeline.nowMicros - timeline.testMicros
  const hours = Math.ceil(wallMicros / microsPerHour)
  const text = `the wall clocks reach ${String(hours % 24).padStart(2, '0')}:00 UTC`
  return [{ timeMicros: hours * microsPerHour - wallMicros, text }]
}

/** The test ends all faults after the last request, so a fault may be shorter than planned. */
function durationClause(fault: TestFault, micros: Micros): string {
  const { action, forMicros } = fault
  if (forMicros === undefined || 'message' in action) return ''
  if (action.kind === 'shutdown') return `, with ${timeSpan(forMicros)} from exit to restart`
  return micros < 1_000 ? ', for an instant' : `, for ${timeSpan(micros)}`
}

const delayWords: { readonly [kind in DelayKind]: string } = {
  files: 'other things happen while a file operation is under way',
  crypto: 'other things happen while a call of crypto is under way',
  zlib: 'other things happen while a call of zlib is under way',
  dns: 'other things happen while a name is looked up',
  immediates: 'other things happen between two callbacks of setImmediate',
  poll: 'sockets are read late, so that writes are joined or handled in one turn of the event loop',
  split: 'the data on a socket arrives in parts, which need not be whole messages',
}

/** The delays that a failure needs. If the shrinker has not finished, only a single kind is known to matter. */
function delaysOf({ run: { plan }, isMinimal }: Shrunk, names: HostNames): ExplainedEvent[] {
  const left = (plan.delays?.only ?? []).flatMap((name) => parseDelayName(name) ?? [])
  const kinds = [...new Set(left.map(({ kind }) => kind))]
  if (!isMinimal && kinds.length > 1) return []
  return kinds.map((kind) => {
    const hosts = left.filter((one) => one.kind === kind).map(({ node }) => names.of(node))
    return { text: `a delay on ${hosts.join(', ')}: ${delayWords[kind]}` }
  })
}

function outageSentences({ shortestOutageMicros: micros }: Shrunk): string[] {
  return micros
    ? [`The shortest outage with which shrinking saw it fail is ${timeSpan(micros)}.`]
    : []
}

const modelWords = {
  reordering: [
    '--ordered-links',
    'messages that overtake others on their link, which one TCP connection never allows',
  ],
  posixFileSystem: ['--file-system ext4', 'a loss that POSIX allows, and ext4 by default does not'],
} as const

/** Whether a failure needs each of the harsh models that was tried. */
function modelSentences({ needs }: Shrunk): string[] {
  return Object.entries(needs).map(([model, isNeeded]) => {
    const [flag, harshness] = modelWords[model as HarshModel]
    return isNeeded
      ? `With ${flag}, it did not fail under ${schedulesPerModel} seeds. So it seems to need ${harshness}.`
      : `It also fails with ${flag}.`
  })
}
