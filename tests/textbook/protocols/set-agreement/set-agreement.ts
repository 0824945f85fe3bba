// k-set agreement (Chaudhuri 1993). A node's input is its own number. A node waits for the inputs of n − f nodes, and
// decides the least.
//
// Model: asynchronous, with reliable channels. Up to f nodes crash, and do not restart.
// Theorem: if f < k, the nodes decide at most k different values, because each node misses at most f inputs.
import {
  bool,
  defineProtocol,
  type Infer,
  type Monitor,
  machine,
  type NodeId,
  natural,
  type ProtocolDeclaration,
  perNode,
  union,
} from 'quorate'
import { allDecide, decided } from '../decisions.ts'

const Message = union({ input: { value: natural } })

export const n = 4
export const k = 2

export class SetAgreement extends machine({
  state: { inputs: perNode(natural), hasDecided: bool },
  message: Message,
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  f() {
    return k - 1
  }

  start() {
    const message = { kind: 'input', value: this.host.self } as const
    this.broadcast(message)
    this.receive(this.host.self, message)
  }

  receive(from: NodeId, { value }: Infer<typeof Message>) {
    if (this.hasDecided || this.inputs.set(from, value).size < n - this.f()) return
    this.hasDecided = true
    this.host.output(decided(Math.min(...this.inputs.values())))
  }

  propose() {}
  timeout() {}
  apply() {}
}

const atMostKValues: Monitor<{ values: number[] }> = {
  property: 'at most k values',
  initial: { values: [] },
  output(state, { output }) {
    if (output.kind !== 'custom') return
    state.values = [...new Set([...state.values, output.value])].sort((a, b) => a - b)
    if (state.values.length <= k) return
    return `the nodes decided ${state.values.join(', ')}, but k is ${k}`
  },
}

export const declaration: ProtocolDeclaration<SetAgreement> = {
  name: 'set-agreement',
  family: 'crash',
  shape: 'none',
  node: SetAgreement,
  synchrony: 'asynchronous',
  channels: 'reliable',
  roles: { process: { count: n, crashes: 'stop', maxFaulty: k - 1 } },
  monitors: [atMostKValues],
  goals: [allDecide()],
}

export default defineProtocol(declaration)
