import type { RecordedNodeState, RecordedProtocol, Recording } from '@quorate/lab-recorder'
import type { NodeId } from '@quorate/protocol-api'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import { indexAt, type LogAt, logAt } from '../../ui/recording-at.ts'

/** One fact about a node, in the words of its protocol's presentation. */
export interface Fact {
  readonly name: string
  readonly text: string
  /** The text just before this moment, if it was different. */
  readonly before?: string
}

/** What a learner needs to know about a node at a moment, and which of it has just changed. */
export function nodeFacts(recording: Recording, node: NodeId, atMicros: number): Fact[] {
  const earlier = new Map(factsAt(recording, node, atMicros - 1))
  return factsAt(recording, node, atMicros).map(([name, text]) => {
    const before = earlier.get(name)
    return before === undefined || before === text ? { name, text } : { name, text, before }
  })
}

function factsAt({ nodeStates, logs, protocol }: Recording, node: NodeId, atMicros: number) {
  const states = nodeStates[node] ?? []
  const changes = logs[node] ?? []
  const state = states[indexAt(states, atMicros)]
  const log = state?.summary && logAt(changes, indexAt(changes, atMicros))
  return [
    ...(state ? stateFacts(state, node, protocol) : []),
    ...(log ? logFacts(log) : []),
  ].filter((fact): fact is [string, string] => Boolean(fact[1]))
}

type Facts = (readonly [name: string, text: string | undefined])[]

function stateFacts(
  state: RecordedNodeState,
  node: NodeId,
  { shape, roles }: RecordedProtocol,
): Facts {
  const { condition, summary, byzantineStrategy } = state
  const { role, period, follows = node, tally, value } = summary ?? {}
  return [
    // A protocol that declares no roles calls every node a node, which says nothing.
    ['state', condition === 'up' && role !== 'node' ? role : condition],
    ['Byzantine', byzantineStrategy?.replaceAll('-', ' ')],
    [period?.name ?? '', period && String(period.number)],
    ['leader', follows === node ? undefined : nodeName(roles, follows)],
    [tally?.what ?? '', tally && `${tally.from.length} (${tally.needed} needed)`],
    [shape === 'chain' ? 'block hash' : 'value', shape === 'log' ? undefined : value],
  ]
}

function logFacts({ lastIndex, committedIndex }: LogAt): Facts {
  return [
    ['log', lastIndex === 0 ? 'empty' : `up to entry ${lastIndex}`],
    ['committed', committedIndex === 0 ? 'nothing' : `up to entry ${committedIndex}`],
  ]
}
