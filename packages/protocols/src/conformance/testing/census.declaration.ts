import {
  type AnyNodeClass,
  type DefinedProtocol,
  durable,
  type Infer,
  list,
  machine,
  microsPerMillisecond,
  natural,
  parameterValues,
  perNode,
  text,
  union,
} from '@quorate/protocol-api'
import { completeProtocol } from '@quorate/protocol-api/contract/complete-protocol'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import type { ProtocolUnderTest } from './protocol-under-test.ts'

const CensusMessage = union({ count: { counted: list(natural), remark: text } })
export type CensusMessage = Infer<typeof CensusMessage>
const CensusRecord = union({ count: { counted: natural } })
export type CensusRecord = Infer<typeof CensusRecord>

export const censusParameters = {
  periodMs: {
    what: 'how often a node counts',
    unit: 'ms',
    initial: 50,
    minimum: 1,
    maximum: 1_000,
  },
} as const

export const censusSchema = {
  state: { counted: durable(natural), heard: perNode(natural) },
  message: CensusMessage,
  record: CensusRecord,
  command: union({ count: {} }),
  timers: ['period'],
  parameters: censusParameters,
} as const

/**
 * A test protocol in which each node counts, persists its count, and sends it to the others. It has enough features to test the protocol conformance suite.
 */
export class Census extends machine(censusSchema) {
  start(): void {
    this.wait()
  }

  receive(from: number, message: CensusMessage): void {
    this.heard.set(from, Math.max(this.heard.get(from) ?? 0, message.counted[0] ?? 0))
  }

  timeout(_timer: 'period'): void {
    this.count()
    this.wait()
  }

  propose(): void {
    this.count()
  }

  apply(record: CensusRecord): void {
    this.counted = record.counted
  }

  count(): void {
    this.record({ kind: 'count', counted: this.counted + 1 })
    this.broadcast({ kind: 'count', counted: [this.counted], remark: this.remark() })
  }

  remark(): string {
    return `so far ${this.counted}`
  }

  wait(): void {
    const periodMicros = this.parameters.periodMs * microsPerMillisecond
    this.host.setTimer('period', periodMicros * (1 + this.host.random()))
  }
}

export const census = completeProtocol<Census>({
  name: 'census',
  title: 'Census',
  summary: 'Each node counts, and tells the others how far it has come.',
  family: 'crash',
  shape: 'decision',
  faults: 'nodes crash and recover',
  synchrony: 'asynchronous',
  channels: 'lossy',
  crashes: 'recover',
  resilience: { bound: 'n > f', maximumFaulty: (nodes) => nodes - 1 },
  finality: 'immediate',
  roles: ['idle', 'counting'],
  paper: { authors: 'Nobody', title: 'Counting', year: 2025 },
  defaultNodes: 3,
  node: Census,
  requests: {},
  clocks: { largestJumpMicros: 0, largestDriftPpm: 100 },
  roleOf: (node) => (node.counted > 0 ? 'counting' : 'idle'),
  leader: undefined,
  checkers: () => [],
  invariants: [],
  attacks: [],
  brokenAssumptions: [],
  mutants: [
    {
      name: 'counts-twice',
      bug: 'it counts twice at once',
      breaks: ['assertion'],
      node: class extends Census {},
    },
  ],
  swarmSettings: () => ({}),
  narrate: (nodes) => `${nodes.size} nodes are counting.`,
})

/** Wraps the census, or a subclass of it, for the suite: with chaos, and without clients. */
export function censusUnderTest(
  changes: Partial<DefinedProtocol> = {},
  node: AnyNodeClass = Census,
): ProtocolUnderTest {
  const protocol = { ...census, node, ...changes } as DefinedProtocol
  return {
    protocol,
    plan: (seed, passing) => ({
      ...planOf({
        protocol: 'raft',
        nodes: 3,
        seed,
        passing,
        chaos: true,
        for: '3s',
        workload: 'none',
      }),
      protocol,
      node: protocol.node,
      parameters: parameterValues(protocol.node.schema.parameters),
    }),
  }
}
