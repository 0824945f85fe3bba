import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import type { ExploredNode } from '../node/explored-node.ts'
import { argumentOf, kindOf, type LocalEvent } from '../node/local-event.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { EnvelopeView, Step } from '../world/step.ts'

/** An event of the node in `slot`, as a step of a path. */
export function stepView<N extends AnyNode>(
  setup: SearchSetup<N>,
  slot: number,
  event: LocalEvent,
  drawn: readonly number[],
): Step {
  const { world, nodeClass, nodes } = setup
  const node = (nodes[slot] as ExploredNode<N>).self
  const argument = argumentOf(event)
  const draws = drawn.length > 0 ? { drawn } : {}
  const more = slot === node ? draws : { copy: 'second' as const, ...draws }
  const kind = kindOf(event)
  switch (kind) {
    case 'deliver':
      return { kind, ...envelopeView(setup, argument), ...draws }
    case 'timeout':
      return { kind, node, timer: world.timers[argument] as string, ...more }
    case 'propose': {
      const type = nodeClass.schema.command as Type<unknown>
      const { command, request } = world.asked(argument)
      const { length } = world.commands
      // The index of a chosen request depends on the order of the search.
      const chosen = argument >= length && { request: { ...request } }
      const index = Math.min(argument, length)
      return { kind, node, place: index, command: type.view(command), ...chosen, ...more }
    }
    case 'crash':
      return { kind, node, survivors: argument }
    case 'mine':
    case 'sync':
    case 'restart':
      return { kind, node, ...more }
  }
}

/** What may happen to a message in flight, other than its delivery. */
export type LinkFault = 'lose' | 'lose with sender' | 'duplicate'

export function linkFaultView<N extends AnyNode>(
  setup: SearchSetup<N>,
  fault: LinkFault,
  envelope: number,
): Step {
  const view = envelopeView(setup, envelope)
  return fault === 'lose with sender'
    ? { kind: 'lose', ...view, withSender: true }
    : { kind: fault, ...view }
}

export function envelopeView<N extends AnyNode>(setup: SearchSetup<N>, id: number): EnvelopeView {
  const { envelopes } = setup.world
  const type = setup.nodeClass.schema.message as Type<unknown>
  const to = setup.twins.nodeAt(envelopes.to(id))
  const view = { from: envelopes.from(id), to, message: type.view(envelopes.message(id)) }
  return to === envelopes.to(id) ? view : { ...view, copy: 'second' }
}
