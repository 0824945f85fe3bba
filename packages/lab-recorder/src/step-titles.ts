import { toHex } from '@quorate/primitives/hex'
import { answerText } from '@quorate/properties/operation-text'
import { resultWords } from '@quorate/properties/specification/request-text'
import { commandWords } from '@quorate/properties/value-text'
import type { NodeId, NodeSummary, Output, Period, Reply } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import type { Plan } from '@quorate/simulator/experiments'
import type { TraceEvent } from '@quorate/simulator/simulation/trace'
import { decodeResult } from '@quorate/state-machines/key-value-command'
import { transactionText } from '@quorate/user-chains/state/state-words'
import { messageText } from './default-presentation.ts'
import { nameInWords } from './name-in-words.ts'

/**
 * The title of an event in the words of a protocol's presentation: `Node 4 receives from node 2: votes for it in term 2`.
 * @param content what the node received
 * @param message the summary of the received message
 */
export function eventTitle(
  { kind, node, peer, detail }: TraceEvent,
  content: unknown,
  message: string,
  { node: { schema }, protocol, nodes }: Plan,
  clients: number,
): string {
  const roles = rolesOfNodes(protocol, nodes)
  const client = clients > 0 ? peer % clients : peer
  switch (kind) {
    case 'start':
      return `${subjectOf(roles, node)} starts`
    case 'deliver':
      return `${subjectOf(roles, node)} receives from ${nodeName(roles, peer)}: ${message}`
    case 'timeout':
      return `The ${nameInWords(String(schema.timers[detail]))} timer of ${nodeName(roles, node)} expires`
    case 'durable':
      return `${subjectOf(roles, node)} syncs its writes to disk`
    case 'propose':
      return `${subjectOf(roles, node)} receives ${requestText(schema.command as unknown as Type<unknown>, content, protocol)} from client ${client}`
    case 'reply':
      return `${subjectOf(roles, node)} ${answer(content as Reply, client, protocol)}`
    case 'mined':
      return `${subjectOf(roles, node)} finds a block`
    case 'crash':
      return `${subjectOf(roles, node)} crashes`
    case 'restart':
      return `${subjectOf(roles, node)} restarts`
    case 'fault':
    case 'lost':
      return String(content)
  }
}

/** A node's name at the start of a sentence. */
export function subjectOf(roles: NodeRoles, node: NodeId): string {
  return capitalize(nodeName(roles, node))
}

/** A client's request as text: `put k2 = v5`. */
function requestText(type: Type<unknown>, command: unknown, protocol: Plan['protocol']): string {
  const body = Object.values(command as object).find((value) => value instanceof Uint8Array)
  if (body && chainStateOf(protocol)) return transactionText(body)
  return body
    ? commandWords(toHex(body)).replace(/^'(.*)'$/, '$1')
    : messageText(type.view(command))
}

function answer({ outcome }: Reply, client: number, protocol: Plan['protocol']): string {
  if (outcome.kind === 'refused') return `refuses client ${client}: ${outcome.reason}`
  if (protocol.result)
    return `replies to client ${client}: ${resultWords(protocol, outcome.result)}`
  try {
    const text = answerText(decodeResult(outcome.result))
    return `replies to client ${client}${text.startsWith('that ') ? '' : ':'} ${text}`
  } catch {
    return `replies to client ${client}`
  }
}

/** A change of role or leader. It becomes the step's title, and possibly a mark. */
export interface RoleChange {
  readonly text: string
  readonly mark: 'elected' | 'stands' | undefined
}

/** The role change that a step caused, if any: `Node 4 leads term 2`. */
export function roleChangeOf(
  roles: NodeRoles,
  node: NodeId,
  before: NodeSummary | undefined,
  after: NodeSummary | undefined,
): RoleChange | undefined {
  if (!before || !after) return undefined
  const { period } = after
  if (after.status === 'leader') {
    const goesOn = before.status === 'leader' && before.period?.number === period?.number
    return goesOn
      ? undefined
      : { text: `${subjectOf(roles, node)} ${leadText(period)}`, mark: 'elected' }
  }
  if (after.status === 'candidate') {
    if (before.status !== 'candidate')
      return { text: `${subjectOf(roles, node)} ${after.role}`, mark: 'stands' }
    return before.role === after.role
      ? undefined
      : { text: `${subjectOf(roles, node)} ${after.role}`, mark: undefined }
  }
  if (before.status === 'leader')
    return { text: `${subjectOf(roles, node)} is no longer the leader`, mark: undefined }
  if (after.follows === undefined || after.follows === before.follows) return undefined
  return {
    text: `${subjectOf(roles, node)} follows ${nodeName(roles, after.follows)}`,
    mark: undefined,
  }
}

/** A term or a view has a leader. A height or an epoch does not: there, a node leads by proposing a block. */
function leadText(period: Period | undefined): string {
  if (period === undefined) return 'becomes the leader'
  return ['block', 'height', 'epoch', 'slot'].includes(period.name)
    ? 'becomes the proposer'
    : `leads ${period.name} ${period.number}`
}

/** A title for what a node committed, decided or mined in a step; undefined if there is nothing. */
export function outputTitle(
  roles: NodeRoles,
  node: NodeId,
  outputs: readonly Output[],
): string | undefined {
  const committed = outputs.filter((output) => output.kind === 'committed')
  const [first] = committed
  const last = committed.at(-1)
  if (first && last) return `${subjectOf(roles, node)} commits ${entries(first.index, last.index)}`
  for (const output of outputs) {
    if (output.kind === 'decided')
      return `${subjectOf(roles, node)} decides ${decidedText(output.value)}`
    if (output.kind === 'mined') return `${subjectOf(roles, node)} finds block ${output.height}`
  }
  return undefined
}

function entries(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`
}

function decidedText(value: Uint8Array): string {
  return commandWords(toHex(value)).replace(/^'(.*)'$/, '$1')
}

/** The number that gives a node its colour; 0 for none. */
export function hueOf(summary: NodeSummary | undefined): number {
  return summary?.period?.hue ?? summary?.period?.number ?? 0
}
