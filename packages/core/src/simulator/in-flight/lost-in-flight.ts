import { channelFaultsOf } from '../../model/channels.ts'
import type { NodeId } from '../../model/index.ts'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { ScheduledEvent } from '../event-queue/scheduled-event.ts'
import type { Packet } from '../network/packets.ts'
import { eventCode } from '../trace.ts'
import type { World } from '../world.ts'

/** Drops every message in flight between one of these nodes and another node. Returns their number. */
export function resetConnections(world: World, nodes: readonly NodeId[]): number {
  const lost = world.wheel
    .scheduledOf(queuedKind.deliver)
    .filter(({ a: from, node }) => {
      const to = world.hostAt(node).self
      return from !== to && (nodes.includes(from) || nodes.includes(to))
    })
    .sort((left, right) => left.timeMicros - right.timeMicros || left.sequence - right.sequence)
  for (const delivery of lost) lose(world, delivery)
  return lost.length
}

/**
 * Drops messages that crashed nodes have in flight, and returns their number. A sender that is up loses nothing.
 * @param positions the messages to drop on each link, counted from 1 in the order of sending (default: all). An ordered
 * link also loses all later messages, since it cannot have a gap.
 */
export function dropSent(
  world: World,
  senders: readonly NodeId[],
  receivers: readonly NodeId[],
  positions?: readonly number[],
): number {
  const isOrdered = !channelFaultsOf(world.options.protocol).reorder
  const isLost = (position: number) =>
    positions?.some((one) => (isOrdered ? one <= position : one === position)) ?? true
  const deliveries = world.wheel
    .scheduledOf(queuedKind.deliver)
    .sort((left, right) => left.sequence - right.sequence)
  const receivingHosts = receivers.flatMap((to) => world.copiesOf(to))
  const lost = senders
    .filter((from) => !world.hostOf(from).node)
    .flatMap((from) =>
      receivingHosts.flatMap(({ hostIndex }) =>
        deliveries
          .filter(({ a, node }) => a === from && node === hostIndex)
          .filter((_, index) => isLost(index + 1)),
      ),
    )
  for (const delivery of lost) lose(world, delivery)
  return lost.length
}

function lose(world: World, delivery: ScheduledEvent): void {
  const { wheel, trace, nowMicros } = world
  const { message, kind, hash, sentIn } = delivery.payload as Packet
  wheel.cancel(delivery)
  trace.add(eventCode.lost, nowMicros, world.hostAt(delivery.node).self, delivery.a, kind, hash)
  world.causes?.note(trace.length - 1, sentIn, message)
}
