import type { AnyNodeClass } from '@quorate/protocol-api'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { variantNamed } from '@quorate/protocols/catalogue'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** The names for the numbers in a trace's events. Each number is an index into one of these lists. */
export interface EventNames {
  readonly messages: readonly string[]
  readonly commands: readonly string[]
  readonly timers: readonly string[]
  /** Each node's role, if the protocol declares roles with counts. */
  readonly roles?: readonly string[]
}

export function eventNamesOf(
  { message, command, timers }: AnyNodeClass['schema'],
  roles?: readonly string[],
): EventNames {
  return { messages: message.kinds, commands: command.kinds, timers, ...(roles && { roles }) }
}

/** The names that a protocol's code has today. */
export function currentNames(scenario: Scenario): EventNames {
  const { node, protocol } = variantNamed(scenario.protocol)
  return eventNamesOf(
    node.schema,
    protocol.nodeRoles && rolesOfNodes(protocol, planOf(scenario).nodes),
  )
}

/**
 * The messages, commands and timers that each protocol had at the time of the first trace format,
 * which does not store their names. Old traces are read with them, so they must not change.
 */
const firstNames: { readonly [protocol: string]: string } = {
  'lamport-clocks': 'note |  | step',
  'vector-clocks': 'note |  | step',
  'perfect-failure-detector': 'alive |  | tick',
  'failure-detector': 'alive |  | tick',
  paxos: 'prepare promise accept accepted rejected enquiry decided | propose | ballot ' + 'enquiry',
  'multi-paxos':
    'prepare promise accept accepted rejected lacking snapshot lackingSnapshot | ' +
    'write read | leader heartbeat quorum catchUp offer',
  raft:
    'appendEntries appendEntriesAccepted appendEntriesRejected requestPreVote ' +
    'requestPreVoteReply requestVote requestVoteReply installSnapshot ' +
    'installSnapshotReply timeoutNow readIndex readIndexReply | write read ' +
    'configure transfer | election heartbeat quorum transfer reads',
  'ben-or': 'report proposal | propose |',
  'ben-or-byzantine': 'report proposal | propose |',
  'byzantine-generals': 'oral written | propose | round',
  'signed-generals': 'oral written | propose | round',
  dls: 'claim tick list lock acknowledge release decide | propose | round',
  pbft:
    'prePrepare prepare commit checkpoint viewChange newView request status batch ' +
    'committed stable fetchState stateParts statePart | request | viewChange status',
  tendermint:
    'proposal vote status votes certificate commits snapshot | request | propose ' +
    'prevote precommit empty status',
  hotstuff:
    'generic vote newView sync fetch blocks snapshot checkpointVote stable | ' +
    'execute | view fetch',
  nakamoto:
    'hello getHeaders headers sendCompact getData block compactBlock ' +
    'getBlockTransactions blockTransactions notFound inventory getTransactions ' +
    'transaction | pay submit balance tip invalidate reconsider | request resync ' +
    'refresh',
}

/**
 * Parses the names that a trace file stores as JSON.
 * @throws RangeError if they are missing
 */
export function namesFrom(json: string): EventNames {
  const { messages, commands, timers, roles } = JSON.parse(json) ?? {}
  const isList = (names: unknown) =>
    Array.isArray(names) && names.every((name) => typeof name === 'string')
  if ([messages, commands, timers].every(isList))
    return { messages, commands, timers, ...(isList(roles) && { roles }) }
  throw new RangeError('its names of messages, commands and timers are missing')
}

/** The names for a trace of the first format. */
export function firstFormatNames(protocol: string): EventNames {
  const [name = ''] = protocol.split('+')
  const [messages = [], commands = [], timers = []] = (firstNames[name] ?? '')
    .split('|')
    .map((part) => part.split(' ').filter((word) => word !== ''))
  return { messages, commands, timers }
}
