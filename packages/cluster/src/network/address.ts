import { BlockList, isIP } from 'node:net'

/** A host and a TCP port. */
export interface Address {
  readonly host: string
  readonly port: number
}

/** An address to listen on. */
export interface Listener extends Address {
  /** Whether its connections use TLS. */
  readonly isSecure: boolean
}

/** Reads `HOST:PORT`, with or without `http://` or `https://`; undefined if the text is neither. */
export function parseAddress(text: string): Address | undefined {
  const [, host, digits] =
    /^(?:https?:\/\/)?([\w.:%-]{1,253}|\[[\w.:%-]{1,253}\]):(\d+)\/?$/.exec(text.trim()) ?? []
  const port = Number(digits)
  if (host === undefined || !(port >= 1 && port <= 65_535)) return undefined
  return { host: host.replace(/^\[(.*)\]$/, '$1'), port }
}

/** `HOST:PORT`. An IPv6 address is put in brackets, as in a URL. */
export function addressText({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

export function urlOf(address: Address, hasTls: boolean): string {
  return `${hasTls ? 'https' : 'http'}://${addressText(address)}`
}

export function isWildcard({ host }: Pick<Address, 'host'>): boolean {
  return host === '0.0.0.0' || host === '::'
}

/**
 * The options of `Server.listen` for an address. As in etcd, a wildcard means both IPv4 and IPv6. Node.js does that if
 * it gets no host, and falls back to IPv4 on a machine without IPv6.
 * @param all the other listeners, with which a dual-stack socket could not share its port
 */
export function listenOptionsOf(
  { host, port }: Address,
  all: readonly Address[],
): { readonly host?: string; readonly port: number } {
  const sharesPort = all.some((other) => other.port === port && other.host !== host)
  return isWildcard({ host }) && !sharesPort ? { port } : { host, port }
}

/** Whether only this machine can reach the host. */
export function isLoopback(host: string): boolean {
  const loopback = new BlockList()
  loopback.addSubnet('127.0.0.0', 8)
  loopback.addAddress('::1', 'ipv6')
  return host === 'localhost' || loopback.check(host, isIP(host) === 6 ? 'ipv6' : 'ipv4')
}

/**
 * Socket options for nodes and clients. TCP_NODELAY sends small messages at once. TCP keep-alive starts
 * after 5 s of silence, instead of Linux's default of two hours.
 */
export const connectionOptions = {
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 5_000,
} as const
