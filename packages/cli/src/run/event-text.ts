import { secondsText } from '@quorate/primitives/quantity'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import {
  type EventNames,
  eventNamesOf,
  type Plan,
  type RecordedRun,
} from '@quorate/simulator/experiments'
import type { TraceEvent } from '@quorate/simulator/simulation'
import { readerCaughtUp } from '../output/standard-streams.ts'

const textPerWriting = 1 << 16

export function eventNamesOfPlan({ node, protocol, nodes }: Plan): EventNames {
  return eventNamesOf(node.schema, rolesOfNodes(protocol, nodes))
}

/** One event of a trace in words: `0.150240 s  node 2  deliver requestVote from 1`. */
export function eventText(event: TraceEvent, names: EventNames): string {
  const { timeMicros, node } = event
  const time = secondsText(timeMicros, { decimals: 6 })
  const where =
    event.kind === 'fault'
      ? 'fault'
      : `${nodeName(names.roles, node)}  ${whatHappened(event, names)}`
  return `${time}  ${where}`
}

/** Events in words, each after its number, in columns. */
export function eventLines(events: readonly TraceEvent[], names: EventNames): readonly string[] {
  const last = events.at(-1)
  if (!last) return []
  const columns = columnsUpTo(last, names)
  return events.map((event) => eventLine(event, names, columns))
}

interface Columns {
  readonly number: number
  readonly time: number
}

/** Numbers and times only grow, so the last event has the widest ones. */
function columnsUpTo(last: TraceEvent, names: EventNames): Columns {
  return { number: String(last.event).length, time: eventText(last, names).indexOf(' ') }
}

function eventLine(event: TraceEvent, names: EventNames, { number, time }: Columns): string {
  const text = eventText(event, names)
  return `${String(event.event).padStart(number)}  ${' '.repeat(time - text.indexOf(' '))}${text}`
}

/** Prints the recorded events of a range, however many there are. */
export async function writeEvents(run: RecordedRun, first: number, last: number): Promise<void> {
  const columns = columnsUpTo(run.at(last), run.names)
  const line = (event: number) => `${eventLine(run.at(event), run.names, columns)}\n`
  await writeEach(first, last, line)
}

/** Prints them as one JSON document. */
export async function writeEventsAsJson(
  run: RecordedRun,
  first: number,
  last: number,
): Promise<void> {
  const indent = '    '
  process.stdout.write('{\n  "schema": "quorate.events/1",\n  "events": [\n')
  await writeEach(first, last, (event) => {
    const lines = JSON.stringify(run.at(event), null, 2).replaceAll('\n', `\n${indent}`)
    return `${indent}${lines}${event === last ? '' : ','}\n`
  })
  process.stdout.write('  ]\n}\n')
}

/** Writes many lines at a time, since each write is costly, and waits for a slow reader. */
async function writeEach(
  first: number,
  last: number,
  text: (event: number) => string,
): Promise<void> {
  let piece = ''
  for (let event = first; event <= last; event++) {
    piece += text(event)
    if (piece.length < textPerWriting && event < last) continue
    process.stdout.write(piece)
    if (!(await readerCaughtUp())) return
    piece = ''
  }
}

function whatHappened(
  { kind, peer, detail }: TraceEvent,
  { messages, commands, timers, roles }: EventNames,
): string {
  switch (kind) {
    case 'deliver':
    case 'lost':
      return `${kind} ${messages[detail] ?? `message ${detail}`} from ${roles ? nodeName(roles, peer) : peer}`
    case 'propose':
      return `${kind} ${commands[detail] ?? `command ${detail}`} of client ${peer}`
    case 'timeout':
      return `${kind} ${timers[detail] ?? `timer ${detail}`}`
    case 'reply':
      return `${kind} to client ${peer}`
    case 'start':
    case 'restart':
    case 'crash':
    case 'durable':
    case 'mined':
    case 'fault':
      return kind
  }
}
