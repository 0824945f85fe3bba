import type { AnyNode, Protocol } from '../model/index.ts'

/** A program's own protocols, by name: a scenario is data, so it can only name its protocol. */
const known = new Map<string, Protocol>()

/**
 * Makes a protocol known. From then on its name stands for it, in scenarios and everywhere else.
 */
export function makeKnown<N extends AnyNode>(protocol: Protocol<N>): Protocol<N> {
  known.set(protocol.name, protocol as unknown as Protocol)
  return protocol
}

export function userProtocolNamed(name: string): Protocol | undefined {
  return known.get(name)
}
