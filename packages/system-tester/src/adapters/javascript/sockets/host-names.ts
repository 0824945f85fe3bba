import type { NetworkInterfaceInfo } from 'node:os'
import { isLoaded, nativeModule } from '../module-loading.ts'
import { addressOf, hostAt, hostNamed, localhost } from './addresses.ts'
import { override, statusOf } from './bindings.ts'
import type { HostSockets, SocketLink } from './host-sockets.ts'

interface DnsRequest {
  oncomplete(error: number | string | null, ...results: unknown[]): void
}

const cares = nativeModule<{ ChannelWrap: { prototype: object } }>('cares_wrap')

/** Answers every question about names and addresses from the list of hosts, so that no DNS query is sent. */
export function replaceHostNames({ link }: HostSockets): void {
  replaceLookups(link)
  replaceQueries(link)
  Object.assign(process.getBuiltinModule('node:os'), {
    hostname: () => link.name,
    networkInterfaces: () => ({
      lo: [networkInterface('127.0.0.1', true)],
      eth0: [networkInterface(addressOf(link.name, link.hosts), false)],
    }),
  })
}

/** `dns.lookup` and `dns.lookupService`, which use the system's resolver. */
function replaceLookups(link: SocketLink): void {
  const notFound = statusOf('EAI_NONAME')
  override(cares, {
    getaddrinfo(request: DnsRequest, name: string, family: number) {
      const host = findByName(link, name)
      if (host === localhost && family === 6) return answer(link, request, 0, ['::1'])
      if (host === undefined || family === 6) return answer(link, request, notFound, null)
      return answer(link, request, 0, [addressOf(host, link.hosts)])
    },
    getnameinfo(request: DnsRequest, address: string, port: number) {
      const host = findByAddress(link, address)
      return answer(link, request, host === undefined ? notFound : 0, host, String(port))
    },
  })
  // This module keeps the native functions that it found when it loaded, as it may have for a `--require`.
  if (isLoaded('internal/dns/promises')) {
    const { lookup, lookupService, promises } = process.getBuiltinModule('node:dns')
    const { promisify } = process.getBuiltinModule('node:util')
    Object.assign(promises, { lookup: promisify(lookup), lookupService: promisify(lookupService) })
  }
}

/** `dns.resolve` and its relatives, and every `Resolver`. A host has an A record and no others. */
function replaceQueries(link: SocketLink): void {
  const { prototype } = cares.ChannelWrap
  const withoutRecords = (request: DnsRequest, name: string): number =>
    answer(link, request, findByName(link, name) === undefined ? 'ENOTFOUND' : 'ENODATA')
  for (const method of Object.getOwnPropertyNames(prototype)) {
    if (method.startsWith('query')) override(prototype, { [method]: withoutRecords })
  }
  override(prototype, {
    queryA(request: DnsRequest, name: string) {
      const host = findByName(link, name)
      if (host === undefined) return answer(link, request, 'ENOTFOUND')
      const secondsToLive = 0
      return answer(link, request, 0, [addressOf(host, link.hosts)], [secondsToLive])
    },
    getHostByAddr(request: DnsRequest, address: string) {
      const host = findByAddress(link, address)
      return host === undefined
        ? answer(link, request, 'ENOTFOUND')
        : answer(link, request, 0, [host])
    },
  })
}

function findByName(link: SocketLink, name: string): string | undefined {
  const host = hostNamed(name, link.hosts)
  if (host === undefined)
    link.missHost(
      name,
      `looked up ${name}, which is not a host of the system. Use 127.0.0.1, or a name such as 'n0'`,
    )
  return host
}

function findByAddress(link: SocketLink, address: string): string | undefined {
  const host = hostAt(address, link.hosts)
  if (host === undefined)
    link.missHost(address, `looked up ${address}, which is not a host of the system`)
  return host
}

/** Completes a request later, and returns the status that says it has begun. */
function answer(
  link: SocketLink,
  request: DnsRequest,
  ...results: Parameters<DnsRequest['oncomplete']>
): number {
  setImmediate(() => link.finishLookup(() => request.oncomplete(...results)))
  return 0
}

function networkInterface(address: string, internal: boolean): NetworkInterfaceInfo {
  const mac = '00:00:00:00:00:00'
  return { address, netmask: '255.0.0.0', family: 'IPv4', mac, internal, cidr: `${address}/8` }
}
