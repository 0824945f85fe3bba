// The naive checker's model of a cluster: what each event does to the nodes, their disks and the network.

import { type Input, type Message, type NodeState, step, type Table, type Timer } from './table.ts'

interface Envelope extends Message {
  readonly from: number
  readonly to: number
}

interface Node extends NodeState {
  stored: string
  up: boolean
  timers: readonly Timer[]
  /** Set while the node's record is not on disk: the messages that wait for the sync. */
  waiting: readonly Envelope[] | undefined
}

export interface State {
  readonly nodes: readonly Node[]
  /** The oldest message comes first. */
  readonly network: readonly Envelope[]
  readonly proposed: readonly string[]
  readonly decisions: readonly string[]
  readonly decidedTwice: boolean
  /** How often each bounded event has happened. */
  readonly used: { readonly [event: string]: number }
}

export interface ClusterConfig {
  readonly table: Table
  readonly parameter: number
  /** When a record is durable. With `after the step`, an eager message still leaves before the messages that wait. */
  readonly durable: 'at once' | 'after the step' | 'at any later time'
  /** What `random` returns. */
  readonly draw: number
}

const blank: Node = {
  facts: 0,
  requests: 0,
  lastValue: '',
  decided: '',
  stored: '',
  up: false,
  timers: [],
  waiting: undefined,
}
const including = <T extends string>(items: readonly T[], item: T) =>
  [...new Set([...items, item])].sort()

export function nodeAt(state: State, id: number): Node {
  const node = state.nodes[id]
  if (!node) throw new Error(`the cluster has no node ${id}`)
  return node
}

export function stopped(size: number): State {
  const nodes = Array.from({ length: size }, () => blank)
  return { nodes, network: [], proposed: [], decisions: [], decidedTwice: false, used: {} }
}

export function afterInput(
  { table, parameter, durable, draw }: ClusterConfig,
  state: State,
  self: number,
  input: Input,
): State {
  const node = { ...nodeAt(state, self), up: true }
  const next = { ...state, nodes: state.nodes.with(self, node) }
  let hasDecided = node.decided !== ''
  node.timers = node.timers.filter((timer) => timer !== input.kind)
  if (input.kind === 'request') next.proposed = including(next.proposed, input.value)
  step(
    table,
    node,
    {
      self,
      size: state.nodes.length,
      parameter,
      send(to, message, eagerly) {
        const envelope = { from: self, to, ...message }
        if (node.waiting && !eagerly) node.waiting = [...node.waiting, envelope]
        else next.network = [...next.network, envelope]
      },
      store(value) {
        node.stored = value
        if (durable !== 'at once') node.waiting = []
      },
      decide(value) {
        next.decisions = including(next.decisions, value)
        next.decidedTwice ||= hasDecided
        hasDecided = true
      },
      setTimer(timer) {
        node.timers = including(node.timers, timer)
      },
      random: () => draw,
    },
    input,
  )
  return durable === 'after the step' ? afterSync(next, self) : next
}

export function afterSync(state: State, id: number): State {
  const node = nodeAt(state, id)
  const network = [...state.network, ...(node.waiting ?? [])]
  return { ...state, network, nodes: state.nodes.with(id, { ...node, waiting: undefined }) }
}

export function afterCrash(state: State, id: number): State {
  const { waiting, stored } = nodeAt(state, id)
  return { ...state, nodes: state.nodes.with(id, { ...blank, stored: waiting ? '' : stored }) }
}

export const withoutMessage = (state: State, index: number): State => ({
  ...state,
  network: state.network.toSpliced(index, 1),
})

export function stateKey({ nodes, network, used, ...history }: State, reorder: boolean): string {
  const channel = ({ from, to }: Envelope) => from * nodes.length + to
  const messages = network
    .toSorted((a, b) => channel(a) - channel(b))
    .map((message) => `${channel(message)} ${message.kind} ${message.value}`)
  return JSON.stringify([
    nodes.map(Object.values),
    reorder ? messages.sort() : messages,
    Object.entries(used).map(String).sort(),
    Object.values(history),
  ])
}
