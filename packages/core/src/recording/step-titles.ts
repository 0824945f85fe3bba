import { answerText } from '../checkers/operation-text.ts'
import { commandWords } from '../checkers/value-text.ts'
import type { Plan } from '../experiments/index.ts'
import { viewText } from '../experiments/words/view-words.ts'
import { decodeResult } from '../machines/key-value-command.ts'
import { toHex } from '../model/hex.ts'
import type { NodeId, NodeSummary, Output, Reply } from '../model/index.ts'
import type { Type } from '../model/schema/type.ts'
import type { TraceEvent } from '../simulator/trace.ts'

/**
 * The title of an event: `4 receives from 2: votes for it in term 2`.
 * @param content what the node received
 * @param message the summary of the received message
 */
export function eventTitle(
  { kind, node, peer, detail }: TraceEvent,
  content: unknown,
  message: string,
  { node: { schema } }: Plan,
  clients: number,
): string {
  const client = `client ${clients > 0 ? peer % clients : peer}`
  switch (kind) {
    case 'start':
      return `${node} starts`
    case 'deliver':
      return `${node} receives from ${peer}: ${message}`
    case 'timeout':
      return `the ${schema.timers[detail]} timer of ${node} expires`
    case 'durable':
      return `${node} syncs its writes to disk`
    case 'propose':
      return `${client} asks ${node}: ${requestText(schema.command as unknown as Type<unknown>, content)}`
    case 'reply':
      return `${node} ${answer(content as Reply, client)}`
    case 'mined':
      return `${node} finds a block`
    case 'crash':
      return `${node} crashes`
    case 'restart':
      return `${node} restarts`
    case 'fault':
    case 'lost':
      return String(content)
  }
}

/** A client's request as text: `put k2 = v5`. */
function requestText(type: Type<unknown>, command: unknown): string {
  const body = Object.values(command as object).find((value) => value instanceof Uint8Array)
  return body ? commandWords(toHex(body)).replace(/^'(.*)'$/, '$1') : viewText(type.view(command))
}

function answer({ outcome }: Reply, client: string): string {
  if (outcome.kind === 'refused') return `refuses ${client}: ${outcome.reason}`
  try {
    return `replies to ${client}: ${answerText(decodeResult(outcome.result))}`
  } catch {
    return `replies to ${client}`
  }
}

/** A change of role or leader. It becomes the step's title, and possibly a mark. */
export interface RoleChange {
  readonly text: string
  readonly mark: 'elected' | 'stands' | undefined
}

/** The role change that a step caused, if any: `4 leads term 2`. */
export function roleChangeOf(
  node: NodeId,
  before: NodeSummary | undefined,
  after: NodeSummary | undefined,
): RoleChange | undefined {
  if (!before || !after) return undefined
  const { period } = after
  const when = period === undefined ? '' : `${period.name} ${period.number}`
  if (after.standing === 'leads') {
    const goesOn = before.standing === 'leads' && before.period?.number === period?.number
    return goesOn ? undefined : { text: `${node} leads ${when}`.trimEnd(), mark: 'elected' }
  }
  if (after.standing === 'stands') {
    if (before.standing !== 'stands') return { text: `${node} ${after.role}`, mark: 'stands' }
    return before.role === after.role
      ? undefined
      : { text: `${node} ${after.role}`, mark: undefined }
  }
  if (before.standing === 'leads') return { text: `${node} no longer leads`, mark: undefined }
  if (after.follows === undefined || after.follows === before.follows) return undefined
  return { text: `${node} follows ${after.follows}`, mark: undefined }
}

/** A title for what a node committed, decided or mined in a step; undefined if there is nothing. */
export function outputTitle(node: NodeId, outputs: readonly Output[]): string | undefined {
  const committed = outputs.filter((output) => output.kind === 'committed')
  const [first] = committed
  const last = committed.at(-1)
  if (first && last) return `${node} commits ${entries(first.index, last.index)}`
  for (const output of outputs) {
    if (output.kind === 'decided') return `${node} decides ${decidedText(output.value)}`
    if (output.kind === 'mined') return `${node} finds block ${output.height}`
  }
  return undefined
}

export function entries(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`
}

function decidedText(value: Uint8Array): string {
  return commandWords(toHex(value)).replace(/^'(.*)'$/, '$1')
}

/** The number that gives a node its colour; 0 for none. */
export function hueOf(summary: NodeSummary | undefined): number {
  return summary?.period?.hue ?? summary?.period?.number ?? 0
}
