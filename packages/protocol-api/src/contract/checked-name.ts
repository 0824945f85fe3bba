import type { Protocol } from './protocol.ts'

/** The standard properties that also cover the nodes that have crashed. */
const uniformProperties = ['agreement', 'state-machine safety']

/**
 * The model checker's name for a standard property. If the protocol has an invariant of the same name, the standard
 * property is the uniform one, because an invariant sees only the nodes that are up.
 */
export function checkedName(
  { invariants = [] }: Partial<Pick<Protocol, 'invariants'>>,
  name: string,
): string {
  const isTaken =
    uniformProperties.includes(name) && invariants.some(({ property }) => property === name)
  return isTaken ? `uniform ${name}` : name
}
