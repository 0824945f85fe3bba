// Turns a table into a protocol, through the public API alone.

import { bytes, defineProtocol, durable, machine, type NodeId, natural, text, union } from 'quorate'
import {
  breaksInvariant,
  type Cluster,
  clusterKey,
  type Input,
  invariant,
  type Message,
  type NodeState,
  step,
  type Table,
  type Timer,
  timers,
} from './table.ts'

const value = { value: text }
const Proposal = union({ propose: { value: bytes } })
const OwnCommand = union({ put: value })

function nodeClass(table: Table) {
  // The cast gives both schemas one class, whose `propose` accepts the commands of either.
  const command = (table.requests === 'proposals' ? Proposal : OwnCommand) as typeof OwnCommand
  return class TableNode extends machine({
    state: {
      size: natural,
      facts: natural,
      requests: natural,
      lastValue: text,
      decided: text,
      stored: durable(text),
    },
    message: union({ forward: value, announce: value, hint: value, ping: value }),
    record: union({ stored: value }),
    command,
    timers,
    parameters: {
      mode: { what: 'a switch that a bug may need', unit: '', initial: 0, minimum: 0, maximum: 1 },
    },
  }) {
    start() {
      this.size = this.host.nodes.length
      this.run({ kind: 'start' })
    }

    propose({ value }: { value: string | Uint8Array }) {
      this.run({
        kind: 'request',
        value: typeof value === 'string' ? value : new TextDecoder().decode(value),
      })
    }

    receive(_from: NodeId, message: Message) {
      this.run(message)
    }

    timeout(kind: Timer) {
      this.run({ kind })
    }

    apply(record: { value: string }) {
      this.stored = record.value
    }

    run(input: Input) {
      const { host } = this
      step(
        table,
        this,
        {
          self: host.self,
          size: this.size,
          parameter: this.parameters.mode,
          send: (to, message, eagerly) =>
            eagerly ? host.sendEagerly(to, message) : host.send(to, message),
          store: (value) => this.record({ kind: 'stored', value }),
          decide(value) {
            if (table.requests === 'proposals')
              host.output({ kind: 'decided', value: new TextEncoder().encode(value) })
          },
          setTimer: (timer) => host.setTimer(timer, 100_000),
          random: () => host.random(),
        },
        input,
      )
    }
  }
}

function clusterOf(nodes: ReadonlyMap<NodeId, NodeState & { size: number }>): Cluster {
  const [first] = nodes.values()
  return Array.from({ length: first?.size ?? 0 }, (_, id) => nodes.get(id))
}

/** @param examined gets the key of every cluster on which Quorate evaluates the invariant */
export function protocolOf(table: Table, examined: Set<string>) {
  const { channels, crashes, messagesSurviveSender, worlds } = table
  const commands = ['a', 'b'].map((value) => ({ kind: 'put' as const, value }))
  return defineProtocol({
    name: 'table',
    family: 'crash',
    node: nodeClass(table),
    channels,
    crashes,
    messagesSurviveSender,
    ...(table.requests === 'proposals' ? { shape: 'decision' } : { shape: 'none', commands }),
    ...(worlds && { worlds }),
    invariants: [
      {
        property: invariant,
        broken(nodes) {
          const cluster = clusterOf(nodes)
          examined.add(clusterKey(cluster))
          return breaksInvariant(table, cluster)
            ? { nodes: [...nodes.keys()], message: 'all triggers hold' }
            : undefined
        },
      },
    ],
  })
}
