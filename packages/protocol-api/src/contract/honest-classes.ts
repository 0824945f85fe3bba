import type { AnyNodeClass } from './machine.ts'

/** For each attack and planted bug, the honest class of the protocol that first declared it. */
export const honestClasses = new WeakMap<object, AnyNodeClass>()

export function extendsClass(node: object, base: object): boolean {
  return node === base || Object.prototype.isPrototypeOf.call(base, node)
}
