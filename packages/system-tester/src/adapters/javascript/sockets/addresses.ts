import type { localhost as protocolLocalhost } from '../../../messages/sockets.ts'

// Importing the value would load another package at each start of a node.
export const localhost: typeof protocolLocalhost = 'localhost'

export interface Endpoint {
  readonly address: string
  readonly port: number
}

const ipv4InIpv6 = '::ffff:'

/** The IPv4 address of `localhost` or of a host: 10.0.0.1 for the first, and so on. */
export function addressOf(host: string, hosts: readonly string[]): string {
  if (host === localhost) return '127.0.0.1'
  const number = hosts.indexOf(host) + 1
  return `10.0.${number >> 8}.${number & 255}`
}

/** The host that has an IP address, or `localhost` for a loopback address. */
export function hostAt(address: string, hosts: readonly string[]): string | undefined {
  const plain = address.startsWith(ipv4InIpv6) ? address.slice(ipv4InIpv6.length) : address
  if (plain.startsWith('127.') || ['0.0.0.0', '::1', '::'].includes(plain)) return localhost
  return hosts.find((host) => addressOf(host, hosts) === plain)
}

/** The host that a DNS name stands for. Such names ignore case, and may end in a dot. */
export function hostNamed(name: string, hosts: readonly string[]): string | undefined {
  const wanted = name.toLowerCase().replace(/\.$/, '')
  return [localhost, ...hosts].find((host) => host.toLowerCase() === wanted)
}

export function isIpv6(address: string): boolean {
  return address.includes(':')
}

/** How an IPv6 socket shows an IPv4 address. */
export function mappedToIpv6(address: string): string {
  return ipv4InIpv6 + address
}
