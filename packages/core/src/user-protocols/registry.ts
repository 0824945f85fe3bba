import type { AnyNode, DefinedProtocol } from '../model/index.ts'

/** The user-defined protocols by name. A scenario is plain data, so it refers to its protocol by name. */
const known = new Map<string, DefinedProtocol>()

/** Registers a protocol, so that scenarios and commands can name it. */
export function registerProtocol<N extends AnyNode>(
  protocol: DefinedProtocol<N>,
): DefinedProtocol<N> {
  known.set(protocol.name, protocol as unknown as DefinedProtocol)
  return protocol
}

export function userProtocolNamed(name: string): DefinedProtocol | undefined {
  return known.get(name)
}

/**
 * The file that a protocol name refers to, without a planted bug: `./first-come.ts` for
 * `./first-come.ts+forgets`. Undefined for a built-in protocol.
 */
export function protocolFile(name: string): string | undefined {
  return /^([^{\n]*\.[cm]?[jt]s)(?:\+[\w-]*)?$/i.exec(name)?.[1]
}
