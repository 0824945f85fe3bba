import { goalsOf } from '@quorate/properties/specification/goals'
import { promisesResults } from '@quorate/properties/standard-properties'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { hasNodesThat } from '@quorate/protocol-api/system-model/node-faults'
import type { ExploreOptions } from './options.ts'

/**
 * What it can change in a world that a crash loses the sender's messages in flight. Such a message is lost while its
 * sender is down: any message, or on an ordered link the newest.
 */
export interface LossWithSender {
  /**
   * Otherwise a lost message is no different from one that has not arrived yet, so only liveness can depend on the loss.
   * The difference shows in lockstep, where time waits for every message, and on an ordered link, where the messages
   * after a restart would wait for the earlier ones.
   */
  readonly affectsSafety: boolean
  /** Whether an exhaustive search takes these steps. It leaves them out if they cannot change its verdict. */
  readonly isExplored: boolean
}

/** Undefined if the world has no such loss. */
export function lossWithSenderIn<N extends AnyNode>(
  options: ExploreOptions<N>,
): LossWithSender | undefined {
  const { protocol, bounds = {}, timing, opening, clients, reduction = 'none' } = options
  const hasCrashes =
    Boolean(bounds.crashes) || (Array.isArray(opening) && opening.some((one) => 'crash' in one))
  if (!protocol || !hasCrashes) return undefined
  if (protocol.messagesSurviveSender || options.messagesSurviveSender) return undefined
  const restarts = bounds.restarts !== 0 && hasNodesThat('recover', protocol)
  const isImplied = bounds.losses === Number.POSITIVE_INFINITY
  const affectsSafety =
    !isImplied && (timing === 'lockstep' || (restarts && !channelFaultsOf(protocol).reorder))
  const hasGoals =
    goalsOf(protocol).length > 0 || (promisesResults(protocol as never) && Boolean(clients?.length))
  // Partial-order reduction checks no goals, and assumes that a message concerns only its receiver.
  const affectsGoals = hasGoals && !isImplied && reduction === 'none'
  return { affectsSafety, isExplored: affectsSafety || affectsGoals }
}
