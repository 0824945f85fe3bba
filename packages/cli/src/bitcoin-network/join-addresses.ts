import { networkInterfaces } from 'node:os'
import { addressText } from '@quorate/cluster/network/address'

/** The ranges of RFC 1918. */
const privateAddress = /^(10|172\.(1[6-9]|2\d|3[01])|192\.168)\./

/** What others give to `--join`. For a node that listens on all interfaces, these are the machine's private addresses. */
export function joinAddresses(
  bind: string,
  port: number,
  interfaces = networkInterfaces,
): string[] {
  if (bind !== '0.0.0.0' && bind !== '::') return [addressText({ host: bind, port })]
  return Object.values(interfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ address }) => privateAddress.test(address))
    .map(({ address }) => `${address}:${port}`)
}
