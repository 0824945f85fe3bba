import type { NodeId } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { ScheduledEvent } from '../event-queue/scheduled-event.ts'
import type { Packet } from '../network/packets.ts'
import type { Simulator } from '../simulator.ts'
import { eventCode } from '../trace.ts'

/** Drops every message in flight between one of these nodes and another node. Returns their number. */
export function resetConnections(simulator: Simulator, nodes: readonly NodeId[]): number {
  const lost = simulator.wheel
    .scheduledOf(queuedKind.deliver)
    .filter(({ a: from, node }) => {
      const to = simulator.hostAt(node).self
      return from !== to && (nodes.includes(from) || nodes.includes(to))
    })
    .sort((left, right) => left.timeMicros - right.timeMicros || left.sequence - right.sequence)
  for (const delivery of lost) lose(simulator, delivery)
  return lost.length
}

/**
 * Drops messages that crashed nodes have in flight, and returns their number. A sender that is up loses nothing.
 * @param positions the messages to drop on each link, counted from 1 in the order of sending (default: all). An ordered
 * link also loses all later messages, since it cannot have a gap.
 */
export function dropSent(
  simulator: Simulator,
  senders: readonly NodeId[],
  receivers: readonly NodeId[],
  positions?: readonly number[],
): number {
  const isOrdered = !channelFaultsOf(simulator.options.protocol).reorder
  const isLost = (position: number) =>
    positions?.some((one) => (isOrdered ? one <= position : one === position)) ?? true
  const deliveries = simulator.wheel
    .scheduledOf(queuedKind.deliver)
    .sort((left, right) => left.sequence - right.sequence)
  const receivingHosts = receivers.flatMap((to) => simulator.copiesOf(to))
  const lost = senders
    .filter((from) => !simulator.hostOf(from).node)
    .flatMap((from) =>
      receivingHosts.flatMap(({ hostIndex }) =>
        deliveries
          .filter(({ a, node }) => a === from && node === hostIndex)
          .filter((_, index) => isLost(index + 1)),
      ),
    )
  for (const delivery of lost) lose(simulator, delivery)
  return lost.length
}

function lose(simulator: Simulator, delivery: ScheduledEvent): void {
  const { wheel, trace, nowMicros } = simulator
  const { message, kind, hash, sentIn } = delivery.payload as Packet
  wheel.cancel(delivery)
  trace.add(eventCode.lost, nowMicros, simulator.hostAt(delivery.node).self, delivery.a, kind, hash)
  simulator.causes?.note(trace.length - 1, sentIn, message)
}
