import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploreOptions } from './options.ts'

/**
 * Adapts a world to a protocol whose links deliver in order. Other worlds stay as they are.
 *
 * Without order, a message that is never delivered is as good as lost, and an ignored message can stay in flight. On
 * an ordered link, either would block all later messages. So ignored messages are consumed, and lossy links lose any
 * number of messages unless the world has a bound.
 * @throws RangeError if the world has faults that the channels rule out
 */
export function withOrderedLinks<N extends AnyNode>(options: ExploreOptions<N>): ExploreOptions<N> {
  const { protocol, bounds = {}, network } = options
  if (!protocol || channelFaultsOf(protocol).reorder) return options
  const { lose, duplicate } = channelFaultsOf(protocol)
  const refuse = (bound: string, fault: string): never => {
    throw new RangeError(
      `the world allows ${bound}, but the channels of ${protocol.name} never ${fault} a message: leave out ${bound}, or declare channels with ${fault}: true`,
    )
  }
  if (bounds.losses && !lose) refuse('losses', 'lose')
  if (bounds.duplications && !duplicate) refuse('duplications', 'duplicate')
  if (network === 'set')
    throw new RangeError(
      `network: 'set' delivers messages in any order, but the channels of ${protocol.name} keep their order: leave it out`,
    )
  const losses = bounds.losses ?? (lose ? Number.POSITIVE_INFINITY : 0)
  return { ...options, ignored: 'consumed', bounds: { ...bounds, losses } }
}
