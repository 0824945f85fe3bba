// A small protocol as plain data, and its interpreter. The coordinator stores the first value that it gets, and
// announces that value as the decision. That is correct under every fault, until the table's planted bug is triggered.

import type { CheckWorld } from 'quorate'

/** What a node can remember about its run since it last started. A planted bug is triggered by some of these facts. */
const facts = [
  'request',
  'second request',
  'a after b',
  'b after a',
  'tick',
  'second tick',
  'tock',
  'recovered',
  'ping',
  'missed ping',
  'hint',
  'hint before decision',
  'duplicate',
  'announcement',
  'large cluster',
  'parameter set',
  'low draw',
  'middle draw',
  'high draw',
  'bug triggered',
] as const
export type Fact = (typeof facts)[number]

export const timers = ['tick', 'tock'] as const
export type Timer = (typeof timers)[number]

/** A fact at one node or at any node, or a condition on the whole cluster. A `node` of -1 is the last node. */
export type Trigger = { readonly fact: Fact; readonly node?: number } | 'crash' | 'lost write'

export const invariant = 'the bug is not triggered'

export interface Table {
  /** Whether clients send proposals, or the protocol's own commands. Only proposals have the standard properties. */
  readonly requests: 'proposals' | 'commands'
  readonly channels: {
    readonly lose: boolean
    readonly duplicate: boolean
    readonly reorder: boolean
  }
  readonly crashes: 'recover' | 'stop'
  readonly messagesSurviveSender: boolean
  readonly coordinator: number
  /** The nodes that learn the decision, counted from the coordinator. */
  readonly learners: readonly number[]
  readonly timers: readonly Timer[]
  /** Whether a tick sends a numbered ping to the next node. */
  readonly pings: boolean
  /** Whether the coordinator also sends the next node a hint, which does not wait for the disk. */
  readonly hints: boolean
  readonly drawsOn: 'start' | 'request' | 'tock' | 'nothing'
  /** The bug needs all of its triggers. To break a standard property, they must all hold at one node. */
  readonly bug: {
    readonly breaks: typeof invariant | 'agreement' | 'validity' | 'integrity'
    readonly triggers: readonly Trigger[]
  }
  readonly worlds?: readonly CheckWorld[]
}

export interface NodeState {
  /** One bit for each of `facts`. */
  facts: number
  requests: number
  lastValue: string
  decided: string
  /** The only durable field. */
  readonly stored: string
}

export interface Message {
  readonly kind: 'forward' | 'announce' | 'hint' | 'ping'
  readonly value: string
}

export type Input =
  | Message
  | { readonly kind: 'start' | Timer }
  | { readonly kind: 'request'; readonly value: string }

/** What a node sees of its host, which is either Quorate or the naive checker. */
export interface Host {
  readonly self: number
  readonly size: number
  readonly parameter: number
  send(to: number, message: Message, eagerly?: boolean): void
  store(value: string): void
  decide(value: string): void
  setTimer(timer: Timer): void
  random(): number
}

const bit = (fact: Fact) => 1 << facts.indexOf(fact)
const knows = (node: NodeState, fact: Fact) => (node.facts & bit(fact)) !== 0
const isAt = (wanted: number | undefined, id: number, size: number) =>
  wanted === undefined || (wanted + size) % size === id

function note(node: NodeState, fact: Fact, condition = true) {
  if (condition) node.facts |= bit(fact)
}

function decide(node: NodeState, host: Host, value: string) {
  node.decided = value
  host.decide(value)
}

function choose(table: Table, node: NodeState, host: Host, value: string) {
  if (node.stored !== '') return
  host.store(value)
  for (const offset of table.learners)
    host.send((host.self + offset) % host.size, { kind: 'announce', value })
  if (table.hints) host.send((host.self + 1) % host.size, { kind: 'hint', value: '' }, true)
}

function handle(table: Table, node: NodeState, host: Host, input: Input) {
  switch (input.kind) {
    case 'start':
      note(node, 'recovered', node.stored !== '')
      note(node, 'large cluster', host.size > 3)
      note(node, 'parameter set', host.parameter === 1)
      for (const timer of table.timers) host.setTimer(timer)
      return
    case 'request':
      note(node, ++node.requests === 1 ? 'request' : 'second request')
      note(node, 'a after b', node.lastValue === 'b' && input.value === 'a')
      note(node, 'b after a', node.lastValue === 'a' && input.value === 'b')
      node.lastValue = input.value
      if (host.self === table.coordinator) return choose(table, node, host, input.value)
      return host.send(table.coordinator, { kind: 'forward', value: input.value })
    case 'forward':
      return choose(table, node, host, input.value)
    case 'announce':
      note(node, knows(node, 'announcement') ? 'duplicate' : 'announcement')
      if (node.decided === '') decide(node, host, input.value)
      return
    case 'hint':
      note(node, 'hint before decision', !knows(node, 'announcement'))
      return note(node, 'hint')
    case 'ping':
      return note(
        node,
        input.value === 'second tick' && !knows(node, 'ping') ? 'missed ping' : 'ping',
      )
    case 'tick': {
      const value = knows(node, 'tick') ? 'second tick' : 'tick'
      if (value === 'tick') host.setTimer('tick')
      if (table.pings) host.send((host.self + 1) % host.size, { kind: 'ping', value })
      return note(node, value)
    }
    case 'tock':
      return note(node, 'tock')
  }
}

/** The value that the planted bug makes this node decide now, or '' if the bug does nothing. */
function wrongDecision({ bug }: Table, node: NodeState, { self, size }: Host): string {
  const holds = (trigger: Trigger) =>
    typeof trigger !== 'string' && knows(node, trigger.fact) && isAt(trigger.node, self, size)
  if (bug.breaks === invariant || knows(node, 'bug triggered') || !bug.triggers.every(holds))
    return ''
  if (bug.breaks === 'integrity') return node.decided
  if (node.decided !== '') return ''
  return bug.breaks === 'agreement' ? node.lastValue : 'never proposed'
}

/** Runs one atomic step of a node. */
export function step(table: Table, node: NodeState, host: Host, input: Input): void {
  handle(table, node, host, input)
  if (input.kind === table.drawsOn) {
    const draw = host.random()
    note(node, draw < 0.3 ? 'low draw' : draw < 0.7 ? 'middle draw' : 'high draw')
  }
  const value = wrongDecision(table, node, host)
  if (value === '') return
  note(node, 'bug triggered')
  decide(node, host, value)
}

/** The nodes of a cluster by their number. A node that is down is `undefined`. */
export type Cluster = readonly (NodeState | undefined)[]

export function breaksInvariant({ bug, coordinator }: Table, nodes: Cluster): boolean {
  const holds = (trigger: Trigger): boolean => {
    if (trigger === 'crash') return nodes.includes(undefined)
    if (trigger === 'lost write')
      return nodes[coordinator]?.stored === '' && holds({ fact: 'hint' })
    return nodes.some(
      (node, id) => node && knows(node, trigger.fact) && isAt(trigger.node, id, nodes.length),
    )
  }
  return bug.breaks === invariant && bug.triggers.every(holds)
}

/** Everything that an invariant can see of a cluster. */
export function clusterKey(nodes: Cluster): string {
  const keyOf = (node: NodeState) =>
    `${node.facts},${node.requests},${node.lastValue},${node.decided},${node.stored}`
  return nodes.map((node) => (node ? keyOf(node) : 'down')).join(' ')
}
