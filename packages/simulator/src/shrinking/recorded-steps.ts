import { mixNumber } from '@quorate/protocol-api'
import { clientsOf } from '../experiments/clients/clients.ts'
import type { Experiment } from '../experiments/experiment.ts'
import { classOf } from '../simulation/adversary.ts'
import type { JournalRequest } from '../simulation/steps/journal.ts'
import type { Step } from '../simulation/steps/step.ts'
import type { TraceEvent } from '../simulation/trace.ts'
import { formatCommandName } from '../simulation/workload/command-names.ts'

/** A step, and its event in the trace. */
export interface RecordedStep {
  readonly step: Step
  /** Undefined for a random draw, which is not an event. */
  readonly event: number | undefined
}

/**
 * The steps of a run that was recorded with its trace, its causes and what was sent. A run of only
 * these steps, with the same faults, is the same run.
 *
 * A message counts as arriving when its node handles it. It may have come earlier, while the node
 * was busy with something that may no longer be listed.
 */
export function recordedSteps(experiment: Experiment): RecordedStep[] {
  const { trace } = experiment.world
  const sent = messageLookup(experiment)
  const asked = requestLookup(experiment)
  const steps: RecordedStep[] = drawSteps(experiment).map((step) => ({ step, event: undefined }))
  const seen = new Set<string>()
  for (let number = 0; number < trace.length; number++) {
    const step = stepOf(experiment, trace.at(number), sent, asked)
    if (!step) continue
    // Both copies of a twin receive it, but it is listed once.
    const name = step.kind === 'timeout' ? '' : JSON.stringify(step)
    if (name !== '' && seen.has(name)) continue
    seen.add(name)
    steps.push({ step, event: number })
  }
  return steps
}

/** Matches each arrival to its send. Among messages with the same name, the first one sent matches first. */
type Found<T> = (name: string) => T | undefined

interface Sent {
  readonly sentMicros: number
  readonly nth: number
}

function messageLookup({ world: simulator, plan }: Experiment): Found<Sent> {
  const { trace, journal } = simulator
  const counts = new Map<string, number>()
  const things = new Map<string, Sent[]>()
  for (const { sentIn, kind, from, to, hash } of journal?.sendings ?? []) {
    const { timeMicros: sentMicros } = trace.at(sentIn)
    const what = kind < 0 ? 'answer' : (plan.node.schema.message.kinds[kind] as string)
    const name = `${what} ${from}>${to} ${sentMicros}`
    const nth = (counts.get(name) ?? 0) + 1
    counts.set(name, nth)
    add(things, `${sentIn} ${kind} ${from}>${to} ${hash}`, { sentMicros, nth })
  }
  return taking(things)
}

/**
 * For each step, the values that were drawn in it. Steps that drew only zeros are left out: an
 * unlisted draw gives zero.
 */
function drawSteps({ world: simulator }: Experiment): Step[] {
  const values = new Map<string, number[]>()
  const drawn: Extract<Step, { readonly kind: 'draw' }>[] = []
  for (const { node, timeMicros, value } of simulator.journal?.drawings ?? []) {
    const name = `${node} ${timeMicros}`
    const others = values.get(name)
    if (others) others.push(value)
    else {
      const list = [value]
      values.set(name, list)
      drawn.push({ kind: 'draw', node, values: list, atMicros: timeMicros })
    }
  }
  return drawn.filter((step) => step.values.some((value) => value !== 0))
}

type Asked = JournalRequest & { readonly operation: number; readonly command: string }

/**
 * Finds the latest request of a name that a node may have received by some time. A client may
 * repeat a request, and both copies of a twin may receive it.
 */
function requestLookup({
  world: simulator,
  plan,
  asked,
  clients,
}: Experiment): (name: string, byMicros: number) => Asked | undefined {
  const { command: type } = plan.node.schema
  const operations = new Map<number, Map<string, number>>()
  const things = new Map<string, Asked[]>()
  for (const asking of simulator.journal?.askings ?? []) {
    const { client, to, request } = asking
    const own = clients.commands?.nameOf(request)
    const text = own ? formatCommandName(own) : asked?.textOf(asking.command)
    if (text === undefined) continue
    const session = Math.floor(request.client / clientsOf(plan))
    const command = session > 1 ? `${text} in session ${session}` : text
    const ofClient = operations.get(client) ?? new Map<string, number>()
    operations.set(client, ofClient)
    const name = `${request.client} ${request.sequence}`
    const operation = ofClient.get(name) ?? ofClient.size + 1
    ofClient.set(name, operation)
    const hash = type.hash(mixNumber(0, request.sequence), asking.command as never)
    add(things, `${to} ${request.client} ${hash}`, { ...asking, operation, command })
  }
  return (name, byMicros) => things.get(name)?.findLast(({ sentMicros }) => sentMicros <= byMicros)
}

function add<T>(things: Map<string, T[]>, name: string, thing: T): void {
  const others = things.get(name)
  if (others) others.push(thing)
  else things.set(name, [thing])
}

/** Returns each item once, but repeats the last one of a name, since a message may be duplicated. */
function taking<T>(things: Map<string, T[]>): Found<T> {
  return (name) => {
    const found = things.get(name)
    return found && found.length > 1 ? found.shift() : found?.[0]
  }
}

function stepOf(
  { world: simulator, plan }: Experiment,
  { event, kind, node, peer, detail, payload, timeMicros }: TraceEvent,
  sent: Found<Sent>,
  asked: ReturnType<typeof requestLookup>,
): Step | undefined {
  const sentIn = simulator.causes?.of(event)
  switch (kind) {
    case 'deliver': {
      const found = sent(`${sentIn} ${detail} ${peer}>${node} ${payload}`)
      if (!found) return undefined
      const message = plan.node.schema.message.kinds[detail] as string
      const takesMicros = timeMicros - found.sentMicros
      return { kind, from: peer, to: node, message, ...found, takesMicros }
    }
    case 'reply': {
      const found = sent(`${sentIn} -1 ${node}>${peer} 0`)
      const takesMicros = timeMicros - (found?.sentMicros ?? 0)
      return found && { kind: 'answer', from: node, client: peer, ...found, takesMicros }
    }
    case 'propose': {
      const found = asked(`${node} ${peer} ${payload}`, timeMicros)
      if (!found) return undefined
      const { client, operation, command, sentMicros } = found
      const takesMicros = timeMicros - sentMicros
      return { kind: 'ask', client, operation, to: node, command, sentMicros, takesMicros }
    }
    case 'timeout':
      return { kind, node, timer: timerOf(simulator, plan, node, detail), atMicros: timeMicros }
    default:
      return undefined
  }
}

/** The name of a timer. An attacker may have additional timers. */
function timerOf(
  { options }: Experiment['world'],
  { node: honest, protocol }: Experiment['plan'],
  node: number,
  timer: number,
): string {
  const strategy = options.byzantine.get(node)
  const { schema } = classOf(strategy, honest, protocol.attacks)
  return schema.timers[timer] as string
}
