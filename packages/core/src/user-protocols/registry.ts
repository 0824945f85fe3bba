import type { AnyNode, DefinedProtocol } from '../model/index.ts'

/** A program's own protocols, by name: a scenario is data, so it can only name its protocol. */
const known = new Map<string, DefinedProtocol>()

/** From now on, the protocol's name stands for it in scenarios and everywhere else. */
export function registerProtocol<N extends AnyNode>(
  protocol: DefinedProtocol<N>,
): DefinedProtocol<N> {
  known.set(protocol.name, protocol as unknown as DefinedProtocol)
  return protocol
}

export function userProtocolNamed(name: string): DefinedProtocol | undefined {
  return known.get(name)
}
