import {
  emptyRecording,
  type FaultInterval,
  type RecordedMessage,
  type RecordedNodeState,
  type RecordedVerdict,
  type Recording,
  type RecordingStep,
} from '@quorate/lab-recorder/recording'
import type { Micros } from '@quorate/protocol-api'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import { beforeViolation } from '@quorate/protocol-api/contract/verdict'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import { singleRowsOf } from '@quorate/reports/diagram/diagram-rows'
import { rowWords } from '@quorate/reports/diagram/row-words'
import { isClient } from '../harness/message.ts'
import { faultNodes, formatTestFault, hasNoDuration } from '../harness/test-fault.ts'
import type { TestRun } from '../harness/test-run.ts'
import type { TraceEvent } from '../harness/test-trace.ts'
import { faultWords } from './event-words.ts'
import { explainTest } from './explain-test.ts'
import { HostNames } from './host-names.ts'
import { firstViolation } from './report.ts'
import type { CheckedRun } from './shrink.ts'
import { drawEvents } from './test-diagram.ts'

/** The lab draws this many without a noticeable delay. */
const maxSteps = 10_000

/** The beginning of a run for the lab. Services are drawn as further nodes, and clients as marks. */
export function recordingOfTest(checked: CheckedRun): Recording {
  const { run, report } = checked
  const hosts = new HostNames(run)
  const explanation = explainTest(checked, run.workload.name)
  const events = run.trace.events.slice(0, maxSteps)
  const { nodeIds } = run.plan.settings
  const names = [
    ...new Set([
      ...nodeIds,
      ...events.map(({ who }) => who).filter((who) => who !== '' && !isClient(who)),
    ]),
  ]
  const { steps, messages } = stepsAndMessagesOf(events, names, titlesOf(run, events))
  const endMicros = Math.max(1, events.at(-1)?.atMicros ?? 0)
  const violation = firstViolation(report)
  const part =
    events.length < run.trace.length
      ? ` This shows the first ${maxSteps} of ${run.trace.length} events.`
      : ''
  const title = `The ${run.workload.name} test.`
  return {
    ...emptyRecording,
    protocol: {
      ...emptyRecording.protocol,
      title: `the ${run.workload.name} test`,
      ...namesInLab(names, hosts),
    },
    ...(explanation && { explanation }),
    isOfProgram: true,
    nodes: names.length,
    toMicros: endMicros,
    endMicros,
    steps,
    messages,
    nodeStates: names.map((name) => statesOf(name, events)),
    logs: names.map(() => []),
    captions: [
      {
        atMicros: 0,
        title,
        reason: `Select a step to see what its node received and logged.${part}`,
      },
      ...(violation && part === ''
        ? [
            {
              atMicros: endMicros,
              title: `Violated: ${violation.name}.`,
              reason: explanation?.summary ?? '',
            },
          ]
        : []),
    ],
    faults: faultsOf(events, (node) => names.indexOf(`n${node}`), hosts.roles),
    marks: steps.flatMap(({ atMicros, node, title: text, event: step }) =>
      node !== undefined && isClient(events[step]?.message?.from ?? '')
        ? [{ atMicros, kind: 'client' as const, node, period: undefined, text, step }]
        : [],
    ),
    verdicts: verdictsOf(checked, events, endMicros),
  }
}

/** The lab numbers its nodes from 0, but Maelstrom's may begin with `n1`, and its services have names. */
function namesInLab(ids: readonly string[], hosts: HostNames) {
  if (hosts.roles) return { roles: hosts.roles }
  if (ids.every((id, node) => id === `n${node}`)) return {}
  const labels = ids.map((id) => (/^n\d+$/.test(id) ? id.slice(1) : id.charAt(0)))
  return { roles: ids.map((id) => hosts.of(id)), labels }
}

function verdictsOf({ run, report }: CheckedRun, events: readonly TraceEvent[], endMicros: Micros) {
  return report.properties.flatMap(
    ({ name, verdict, detail, examined, events: evidence = [] }): RecordedVerdict[] => {
      const numbers = evidence
        .map((index) => run.clients.traceEvents[index] ?? 0)
        .filter((number) => number < events.length)
      const moments = numbers.map((number) => events[number]?.atMicros ?? 0)
      const last = {
        property: name,
        atMicros: endMicros,
        status: verdict,
        detail:
          (detail && new HostNames(run).inDetail(detail, name)) ??
          (examined?.count === 0 ? `not exercised: ${examined.text}` : ''),
        events: numbers,
        moments,
      }
      if (verdict !== 'violated') return [{ ...last, atMicros: 0 }]
      return [
        { ...last, atMicros: 0, status: beforeViolation, detail: '', events: [], moments: [] },
        last,
      ]
    },
  )
}

/** By event: the words of the explanation's steps. */
function titlesOf(run: TestRun, events: readonly TraceEvent[]): Map<number, string> {
  const diagram = drawEvents(run, [...events.keys()]).build('')
  const titles = new Map<number, string>()
  const replies = new Map<number, string>()
  for (const row of singleRowsOf(diagram)) {
    const [words] = rowWords(diagram, [row])
    const reply = row.marks.findLast(({ kind }) => kind === 'reply')
    const number = diagram.moments[row.index]?.number as number
    titles.set(number, capitalize(words?.event || (row.notes[0]?.text ?? '')))
    if (reply) replies.set(number, capitalize(`${diagram.lanes[reply.lane]?.name} ${reply.text}`))
  }
  // A diagram has no rows for the harness's own side of a request, so that takes the words of the node's side.
  for (const [number, { kind, message }] of events.entries()) {
    if (!message || kind !== 'deliver') continue
    const isRequest = isClient(message.from) && events[message.sentIn]?.kind === 'propose'
    if (isRequest) titles.set(message.sentIn, titles.get(number) ?? '')
    else if (!titles.has(number)) titles.set(number, replies.get(message.sentIn) ?? '')
  }
  return titles
}

function stepsAndMessagesOf(
  events: readonly TraceEvent[],
  names: readonly string[],
  titles: ReadonlyMap<number, string>,
) {
  const indexOf = (name: string) => (names.includes(name) ? names.indexOf(name) : undefined)
  const messages: RecordedMessage[] = []
  const steps = events.map((event, number) => ({
    ...stepOf(event, number, titles.get(number) ?? `A client sends the request ${event.operation}`),
    node: indexOf(event.who),
    sent: [] as number[],
  }))
  for (const [number, { message, atMicros, lostBecause: lost }] of events.entries()) {
    const [from, to] = [indexOf(message?.from ?? ''), indexOf(message?.dest ?? '')]
    const step = steps[number]
    if (!message || !step || from === undefined || to === undefined) continue
    const { type: kind, fields, sentMicros, sentIn } = message
    const summary = {
      kind: kind.endsWith('_ok') ? 'response' : 'data',
      text: `sends ${kind} ${fields}`.trimEnd(),
    } as const
    steps[sentIn]?.sent.push(messages.length)
    if (!lost) step.received = messages.length
    messages.push({
      from,
      to,
      kind,
      summary,
      sentMicros,
      arrivesMicros: Math.max(atMicros, sentMicros + 1),
      lost,
      name: '',
    })
  }
  return inSendingOrder(steps, messages)
}

function stepOf({ atMicros, message, log }: TraceEvent, event: number, title: string) {
  return {
    event,
    atMicros,
    title,
    causes: message ? [message.sentIn] : [],
    changes: [],
    ...(log && { log: log.trim() }),
    received: undefined as number | undefined,
  }
}

/** The trace has messages in the order of their arrival. */
function inSendingOrder(steps: readonly RecordingStep[], messages: readonly RecordedMessage[]) {
  const order = steps.flatMap(({ sent }) => sent)
  const renumbered = new Map<number | undefined, number>(order.map((old, index) => [old, index]))
  return {
    messages: order.map((old) => messages[old] as RecordedMessage),
    steps: steps.map((step) => ({
      ...step,
      received: renumbered.get(step.received),
      sent: step.sent.map((old) => renumbered.get(old) as number),
    })),
  }
}

function statesOf(name: string, events: readonly TraceEvent[]): RecordedNodeState[] {
  const stateAt = (
    atMicros: Micros,
    condition: RecordedNodeState['condition'],
  ): RecordedNodeState => ({
    atMicros,
    condition,
    summary: condition === 'down' ? undefined : { status: 'follower', role: name },
    timer: undefined,
    byzantineStrategy: undefined,
  })
  const changes = events.flatMap(({ atMicros, kind, who, fault, isEnd }) => {
    if (fault?.action.kind === 'pause' && faultNodes(fault).some((node) => `n${node}` === name))
      return [stateAt(atMicros, isEnd ? 'up' : 'paused')]
    return who === name && (kind === 'start' || kind === 'crash')
      ? [stateAt(atMicros, kind === 'start' ? 'up' : 'down')]
      : []
  })
  return [stateAt(0, 'up'), ...changes]
}

function faultsOf(
  events: readonly TraceEvent[],
  indexOf: (node: number) => number,
  roles: NodeRoles,
): FaultInterval[] {
  return events.flatMap(({ atMicros, fault, isEnd }) => {
    if (!fault || isEnd) return []
    const { action } = fault
    const end = events.find((other) => other.fault === fault && other.isEnd)
    const sides =
      action.kind === 'partition' ? action.groups.map((group) => group.map(indexOf)) : []
    return [
      {
        spec: formatTestFault(fault),
        text: faultWords(fault, false, roles),
        atMicros,
        endMicros: hasNoDuration(fault) ? atMicros : end?.atMicros,
        nodes: faultNodes(fault).map(indexOf),
        sides,
      },
    ]
  })
}
