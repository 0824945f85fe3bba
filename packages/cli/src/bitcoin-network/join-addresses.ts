import { isIPv4 } from 'node:net'
import { networkInterfaces } from 'node:os'
import { isOnLocalNetwork } from '@quorate/bitcoin/discovery/address-scope'
import { addressText } from '@quorate/cluster/network/address'

/** What others give to `--join`. For a node that listens on all interfaces, these are the machine's private addresses. */
export function joinAddresses(
  bind: string,
  port: number,
  interfaces = networkInterfaces,
): string[] {
  if (bind !== '0.0.0.0' && bind !== '::') return [addressText({ host: bind, port })]
  return Object.values(interfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ address }) => isIPv4(address) && isOnLocalNetwork(address))
    .map(({ address }) => `${address}:${port}`)
}
