/** Bitcoin's `addr` message: a list of times, services, IPv6 addresses and ports. */

import { isIPv4 } from 'node:net'
import { WireReader } from '@quorate/bitcoin-rules'
import type { Frame } from '../p2p/frames.ts'
import { serviceBits } from '../p2p/local-peer.ts'
import { readList } from '../p2p/wire-message.ts'
import { listBytes } from '../wire-bytes.ts'
import { canonicalHost, type Endpoint } from './address-scope.ts'

export const maxAddressesPerMessage = 1_000
const offset = { services: 4, host: 12, port: 28, end: 30 } as const
const groupsOfIPv6 = 8

export function encodeAddresses(endpoints: readonly Endpoint[], timeSeconds: number): Frame {
  const entries = endpoints.map(({ host, port }) => {
    const entry = Buffer.alloc(offset.end)
    entry.writeUInt32LE(timeSeconds)
    entry.writeUInt32LE(serviceBits.NETWORK | serviceBits.WITNESS, offset.services)
    for (const [i, group] of groupsOf(host).entries())
      entry.writeUInt16BE(group, offset.host + 2 * i)
    entry.writeUInt16BE(port, offset.port)
    return entry
  })
  return { command: 'addr', payload: listBytes(entries) }
}

/** @throws DecodeError */
export function decodeAddresses(payload: Uint8Array): Endpoint[] {
  return readList(new WireReader(payload), maxAddressesPerMessage, (reader) => {
    const entry = Buffer.from(reader.raw(offset.end))
    const groups = entry.toString('hex', offset.host, offset.port).match(/.{4}/g) as string[]
    return { host: canonicalHost(groups.join(':')), port: entry.readUInt16BE(offset.port) }
  })
}

/** The eight 16-bit groups of an IPv6 address. An IPv4 address is mapped to one (RFC 4291). */
function groupsOf(host: string): number[] {
  // The URL parser rewrites a dotted suffix as groups.
  const { hostname } = new URL(`http://[${isIPv4(host) ? `::ffff:${host}` : host}]`)
  const [before = [], after = []] = hostname
    .slice(1, -1)
    .split('::')
    .map((part) => (part === '' ? [] : part.split(':').map((group) => Number.parseInt(group, 16))))
  return [...before, ...Array(groupsOfIPv6 - before.length - after.length).fill(0), ...after]
}
