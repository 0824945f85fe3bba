import type { NodeId } from '../../model/index.ts'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { Packet } from '../network/packets.ts'
import { eventCode } from '../trace.ts'
import type { World } from '../world.ts'

/** Drops every message in flight between one of these nodes and another node. */
export function resetConnections(world: World, nodes: readonly NodeId[]): void {
  const { wheel, trace } = world
  const inFlight = wheel
    .scheduledOf(queuedKind.deliver)
    .sort((left, right) => left.timeMicros - right.timeMicros || left.sequence - right.sequence)
  for (const event of inFlight) {
    const from = event.a
    const to = world.hostAt(event.node).self
    if (from === to || !(nodes.includes(from) || nodes.includes(to))) continue
    const { message, kind, hash, sentIn } = event.payload as Packet
    wheel.cancel(event)
    trace.add(eventCode.lost, world.nowMicros, to, from, kind, hash)
    world.causes?.note(trace.length - 1, sentIn, message)
  }
}
