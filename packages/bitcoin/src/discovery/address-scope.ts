/** Decides which learnt addresses a node may store, dial and relay. */

import { BlockList, isIPv4, isIPv6, SocketAddress } from 'node:net'

/** The host is an IP address, never a name. */
export interface Endpoint {
  readonly host: string
  readonly port: number
}

export type Scope = 'loopback' | 'private' | 'shared' | 'other'

const loopbackRanges = rangesOf('127.0.0.0/8', '::1/128')
/** RFC 1918 and RFC 4193. Link-local addresses are not among them. */
const privateRanges = rangesOf('10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7')
/** RFC 6598. It is meant for carriers, but campuses use it for their own networks too. */
const sharedRanges = rangesOf('100.64.0.0/10')
/** The metadata services of clouds that have their addresses in one of those ranges. */
const metadataRanges = rangesOf(
  '100.100.100.200/32', // Alibaba
  '100.96.0.96/32', // Volcengine and BytePlus
  'fd00:ec2::/32', // Amazon
  'fd20:ce::/32', // Google
  'fd00:c1::a9fe:a9fe/128', // Oracle
  'fd00:a9fe:a9fe::1/128', // Akamai
  'fd00:42::42/128', // Scaleway
)
/** Lower ports belong to a system's services. */
const minPort = 1_024

export function scopeOf(host: string): Scope {
  const family = isIPv4(host) ? 'ipv4' : 'ipv6'
  if (loopbackRanges.check(host, family)) return 'loopback'
  if (metadataRanges.check(host, family)) return 'other'
  if (privateRanges.check(host, family)) return 'private'
  return sharedRanges.check(host, family) ? 'shared' : 'other'
}

/** Whether other machines of a local network can reach a node at this address. */
export function isOnLocalNetwork(host: string): boolean {
  return ['private', 'shared'].includes(scopeOf(host))
}

/**
 * Whether to remember an address that a peer has sent. A peer on another machine must not direct this node to the
 * services of its own machine, nor a peer on the internet to those of its private network.
 */
export function mayLearn({ host, port }: Endpoint, senderHost: string): boolean {
  const [scope, senderScope] = [scopeOf(host), scopeOf(senderHost)]
  if (port < minPort || scope === 'other') return false
  return senderScope === 'loopback' || senderScope === scope
}

/** @param givenScopes the scopes of the addresses that the node's owner has given it */
export function mayDial({ host, port }: Endpoint, givenScopes: readonly Scope[]): boolean {
  const scope = scopeOf(host)
  return port >= minPort && scope !== 'other' && givenScopes.includes(scope)
}

/**
 * An address as a peer needs it. Nodes on one machine know each other by loopback addresses, and a peer on another
 * machine reaches them where it reaches this node.
 * @param ownHost this node's end of the connection to the peer
 */
export function asSeenThrough(endpoint: Endpoint, ownHost: string): Endpoint {
  const needsOwnHost = scopeOf(endpoint.host) === 'loopback' && scopeOf(ownHost) !== 'loopback'
  return needsOwnHost ? { host: ownHost, port: endpoint.port } : endpoint
}

/** The canonical form of an IP address. A dual-stack socket reports IPv4 addresses as IPv6. */
export function canonicalHost(host: string): string {
  if (!isIPv6(host)) return host
  return new SocketAddress({ address: host, family: 'ipv6' }).address.replace(
    /^::ffff:(?=.*\.)/,
    '',
  )
}

function rangesOf(...subnets: string[]): BlockList {
  const ranges = new BlockList()
  for (const [network = '', prefix] of subnets.map((subnet) => subnet.split('/')))
    ranges.addSubnet(network, Number(prefix), isIPv4(network) ? 'ipv4' : 'ipv6')
  return ranges
}
