import type { NodeId } from '@quorate/protocol-api'
import { type Adversary, classOf } from '../adversary.ts'
import type { Observers } from '../observers.ts'
import type { Streams } from '../streams.ts'
import { CheckedNode } from './checked-node.ts'
import { Clock } from './clock.ts'
import { Disk } from './disk.ts'
import { SimulatedNode } from './simulated-node.ts'
import type { SimulatorForNodes } from './simulator-for-nodes.ts'

/**
 * Builds the hosts of a simulator: the nodes by id, followed by the second copies of twins.
 * @param unobserved the observers for Byzantine nodes
 */
export function hostsOf(
  simulator: SimulatorForNodes,
  random: Streams,
  adversary: Adversary | undefined,
  unobserved: Observers,
): SimulatedNode[] {
  const { options, observers } = simulator
  // Filled afterwards, so that V8 keeps it as a generic array. Otherwise V8 would convert it during the run,
  // when a schema first measures it, and deoptimize all code that has seen it.
  const nodes = Array.from<NodeId>({ length: options.nodes })
  for (let node = 0; node < nodes.length; node++) nodes[node] = node
  const arena = new Map<string, unknown>()
  const clocks = random.split('clocks')
  const Host = options.checksCalls ? CheckedNode : SimulatedNode
  const build = (self: NodeId, hostIndex: number): SimulatedNode => {
    const own = random.under(hostIndex === self ? `node ${self}` : `twin ${self}`)
    const strategy = adversary?.strategyOf(self)
    const isHonest = strategy === undefined && hostIndex === self
    return new Host(simulator, self, {
      place: hostIndex,
      nodeClass: classOf(strategy, options.node, options.protocol.attacks),
      accomplices: adversary?.accomplices ?? [],
      observers: isHonest ? observers : unobserved,
      nodes,
      arena,
      clock: new Clock({
        offsetMicros: Math.round(clocks.uniform(-1, 1) * options.clockOffsetMicros),
        driftPpm: Math.round(clocks.uniform(-1, 1) * options.clockDriftPpm),
      }),
      disk: new Disk(options.disk, own.split('disk')),
      random: own.split('protocol'),
    })
  }
  const twins = adversary?.twins ?? []
  return [
    ...nodes.map((self) => build(self, self)),
    ...twins.map((self, i) => build(self, options.nodes + i)),
  ]
}
