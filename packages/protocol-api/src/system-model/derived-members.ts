import type { Protocol } from '../contract/protocol.ts'

/**
 * Where a user's protocol keeps the members that its author left out and that follow from the others. A spread copies
 * it, so a protocol that is built on another can tell those members from declared ones, and derive its own.
 */
export const derivedMembers: unique symbol = Symbol.for('quorate.derivedMembers')

export function isDerived(protocol: object, member: keyof Protocol): boolean {
  const derived: Partial<Protocol> | undefined = Reflect.get(protocol, derivedMembers)
  return derived?.[member] !== undefined && derived[member] === Reflect.get(protocol, member)
}
