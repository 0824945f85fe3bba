import { networkInterfaces } from 'node:os'
import {
  addressText,
  isWildcard,
  type Listener,
  parseAddress,
} from '@quorate/cluster/network/address'
import type { NamedMember } from '@quorate/cluster/node/etcd-bootstrap'
import { UsageError } from '@quorate/primitives/usage-error'

/** @param source the flag that has the URL, for messages @throws UsageError */
export function parseUrl(source: string, url: string): Listener {
  const address = /^https?:\/\//.test(url) ? parseAddress(url) : undefined
  if (address) return { ...address, isSecure: url.startsWith('https') }
  const problem = /^unixs?:/.test(url) ? 'Unix sockets are not supported, so write' : 'write'
  throw new UsageError(`${source} has '${url}': ${problem} http://HOST:PORT or https://HOST:PORT`)
}

/** Reads `NAME=URL,NAME=URL`. @throws UsageError */
export function parseInitialCluster(
  source: string,
  text: string,
): (NamedMember & { address: Listener })[] {
  const members = text
    .split(',')
    .filter((entry) => entry.trim() !== '')
    .map((entry) => {
      const [, name, url] = /^([^=]*)=(.*)$/.exec(entry.trim()) ?? []
      if (name === undefined || url === undefined)
        throw new UsageError(`${source} has '${entry}': write NAME=URL for each member`)
      return { name, address: parseUrl(source, url) }
    })
  // `etcdctl member add` prints members that have not started yet without a name.
  const name = repeated(members.map(({ name }) => name).filter(Boolean))
  if (name) throw new UsageError(`${source} has '${name}' twice: a member has one peer URL`)
  const address = repeated(members.map(({ address }) => addressText(address)))
  if (address) throw new UsageError(`${source} has ${address} twice: each member needs its own`)
  return members
}

export function repeated(texts: readonly string[]): string | undefined {
  return texts.find((text, index) => texts.indexOf(text) < index)
}

/** The address under which others reach a listener. For a wildcard it is this machine's first, as in etcd. */
export function reachable(listener: Listener): Listener {
  if (!isWildcard(listener)) return listener
  const first = Object.values(networkInterfaces())
    .flat()
    .find((candidate) => candidate?.family === 'IPv4' && !candidate.internal)
  return { ...listener, host: first?.address ?? 'localhost' }
}

/** etcd binds `localhost` to IPv4, where Node.js may choose IPv6. */
export function bound(listener: Listener): Listener {
  return listener.host === 'localhost' ? { ...listener, host: '127.0.0.1' } : listener
}
