import type { Simulator } from '../simulation/simulator.ts'
import type { TraceEvent } from '../simulation/trace.ts'
import { CausalOrder, noProcess } from './causal-order.ts'

/**
 * The causal order of a run so far. Its processes are the nodes, followed by the clients.
 *
 * A message counts as sent in the step in which its node called `send`, even if it left later, after a disk sync. A
 * crash and a restart are steps of their node, so they keep its earlier and later steps ordered. Faults are external,
 * and belong to no process. The loss of a message belongs to no process either. The only direct cause of a loss is the
 * step that sent the message.
 * @throws RangeError if the simulator does not record a trace with causes
 */
export function causalOrderOf(simulator: Simulator): CausalOrder {
  const { trace, causes, options } = simulator
  if (!causes || !trace.recorded)
    throw new RangeError('the run was not recorded: enable its trace and its causes')
  const processOf = new Int32Array(trace.length)
  const sentIn = new Int32Array(trace.length)
  for (let event = 0; event < trace.length; event += 1) {
    processOf[event] = processOfEvent(trace.at(event), options.nodes)
    sentIn[event] = causes.of(event)
  }
  return new CausalOrder(processOf, sentIn)
}

function processOfEvent({ kind, node, peer }: TraceEvent, nodes: number): number {
  switch (kind) {
    case 'start':
    case 'deliver':
    case 'timeout':
    case 'durable':
    case 'propose':
    case 'mined':
    case 'crash':
    case 'restart':
      return node
    case 'reply':
      return nodes + peer
    case 'fault':
    case 'lost':
      return noProcess
  }
}
