import type { RpcMethods } from '../rpc/json-rpc.ts'
import { RpcError } from '../rpc-error.ts'
import type { ElectrumSession } from './electrum-session.ts'

/** The versions of the protocol that this server speaks, the newest first. */
const versions = ['1.4.2', '1.4.1', '1.4']
const software = 'Quorate'

/** The `server` methods. */
export const serverMethods: RpcMethods<ElectrumSession> = {
  'server.version': {
    parameters: ['client_name', 'protocol_version'],
    run: (_session, args) => [software, agreedVersion(args.value('protocol_version') ?? '1.4')],
  },
  'server.features': {
    parameters: [],
    run: ({ node }) => ({
      genesis_hash: node.chain.genesis.id,
      hosts: {},
      protocol_max: versions[0],
      protocol_min: versions.at(-1),
      pruning: null,
      server_version: software,
      hash_function: 'sha256',
    }),
  },
  'server.banner': {
    parameters: [],
    run: () => 'A Bitcoin test network. Its coins are worth nothing.',
  },
  'server.donation_address': { parameters: [], run: () => '' },
  'server.peers.subscribe': { parameters: [], run: () => [] },
  'server.add_peer': { parameters: ['features'], run: () => false },
  'server.ping': { parameters: [], run: () => null },
}

/**
 * The newest protocol version that both sides support.
 * @param asked one version, or the client's minimum and maximum
 */
function agreedVersion(asked: unknown): string {
  const [lowest, highest] = Array.isArray(asked) ? (asked as readonly unknown[]) : [asked, asked]
  const agreed = versions.find(
    (version) => order(version) >= order(lowest) && order(version) <= order(highest),
  )
  if (agreed !== undefined) return agreed
  throw new RpcError('invalidRequest', `unsupported protocol version: ${String(asked)}`)
}

/** Converts a version to a comparable number; NaN if it is malformed. */
function order(version: unknown): number {
  const parts = /^(\d{1,3})\.(\d{1,3})(?:\.(\d{1,3}))?$/.exec(String(version))
  if (parts === null) return Number.NaN
  const [, major, minor, revision = 0] = parts.map(Number)
  return (major as number) * 1e6 + (minor as number) * 1e3 + (revision || 0)
}
