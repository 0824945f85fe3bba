import type { CheckWorld } from '../contract/check-world.ts'

/** A protocol with a `durable` of its own may keep the positions of records, which a derived world must not renew. */
export function positionsFor({
  prototype,
}: {
  readonly prototype: object
}): Pick<CheckWorld, 'positions'> {
  return Object.hasOwn(definerOf(prototype, 'durable'), 'record') ? {} : { positions: 'counted' }
}

/** The prototype from which an object inherits a method. Only the base class of all nodes defines `record`. */
function definerOf(object: object, method: string): object {
  return Object.hasOwn(object, method) ? object : definerOf(Object.getPrototypeOf(object), method)
}
