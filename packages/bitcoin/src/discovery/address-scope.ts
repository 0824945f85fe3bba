/** Decides which learnt addresses a node may store, dial and relay. */

import { BlockList, isIPv4, isIPv6, SocketAddress } from 'node:net'

/** The host is an IP address, never a name. */
export interface Endpoint {
  readonly host: string
  readonly port: number
}

export type Scope = 'loopback' | 'private' | 'other'

const loopbackRanges = rangesOf('127.0.0.0/8', '::1/128')
/** RFC 1918 and RFC 4193. Link-local addresses are not among them. */
const privateRanges = rangesOf('10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7')
/** The metadata services of Amazon's and Google's clouds have addresses in a private range. */
const metadataRanges = rangesOf('fd00:ec2::/32', 'fd20:ce::/32')
/** Lower ports belong to a system's services. */
const minPort = 1_024

export function scopeOf(host: string): Scope {
  const family = isIPv4(host) ? 'ipv4' : 'ipv6'
  if (loopbackRanges.check(host, family)) return 'loopback'
  const isPrivate = privateRanges.check(host, family) && !metadataRanges.check(host, family)
  return isPrivate ? 'private' : 'other'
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
