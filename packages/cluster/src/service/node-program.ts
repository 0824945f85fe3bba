import { extname } from 'node:path'
import type { NodeId } from '@quorate/protocol-api'
import type { SupervisorOptions } from '../index.ts'
import type { ClusterProtocol, ProtocolReference } from './cluster-protocol.ts'

/** What a node's process needs besides the flags of `quorate node`. */
export interface WorkerSettings {
  readonly reference: ProtocolReference
  /** For the port of each peer, the port of the proxy to dial instead. */
  readonly proxyPorts: Readonly<Record<number, number>>
}

/** The options with which a `Supervisor` starts nodes of this protocol, with these flags. */
export function nodeProgramOptions(
  { protocol, file, reference }: ClusterProtocol,
  flagsOf: (node: NodeId) => readonly string[],
  links?: { proxyPortsOf(node: NodeId): WorkerSettings['proxyPorts'] },
): Pick<SupervisorOptions, 'protocol' | 'program' | 'flags'> {
  if (file === undefined && !links) return { protocol: protocol.name, flags: flagsOf }
  const settingsOf = (node: NodeId): WorkerSettings => ({
    reference,
    proxyPorts: links?.proxyPortsOf(node) ?? {},
  })
  return {
    protocol: protocol.name,
    program: new URL(`./node-program-worker${extname(import.meta.url)}`, import.meta.url),
    flags: (node) => [...flagsOf(node), JSON.stringify(settingsOf(node))],
  }
}
