import type { NodeId } from '../../model/index.ts'
import type { Parcel } from '../parcels.ts'
import { queuedKind } from '../queued-kind.ts'
import { eventCode } from '../trace.ts'
import type { World } from '../world.ts'

/** Loses every message that is in flight between one of these nodes and another node. */
export function resetConnections(world: World, nodes: readonly NodeId[]): void {
  const { wheel, trace } = world
  const inFlight = wheel
    .scheduledOf(queuedKind.deliver)
    .sort((left, right) => left.timeMicros - right.timeMicros || left.sequence - right.sequence)
  for (const event of inFlight) {
    const from = event.a
    const to = world.hostAt(event.node).self
    if (from === to || !(nodes.includes(from) || nodes.includes(to))) continue
    const { message, kind, hash, sentIn } = event.payload as Parcel
    wheel.cancel(event)
    trace.add(eventCode.lost, world.nowMicros, to, from, kind, hash)
    world.causes?.note(trace.length - 1, sentIn, message)
  }
}
