/** Bitcoin Core's port for peers on regtest. */
const defaultPeerPort = 18_444

/**
 * Reads `HOST:PORT`, `[IPV6]:PORT` or `HOST`.
 * @throws RangeError
 */
export function peerAddressOf(text: string): { readonly host: string; readonly port: number } {
  const [, name, bracketed, digits] =
    /^(?:([\w.-]+)|\[([\da-f:.]+)\])(?::(\d+))?$/i.exec(text) ?? []
  const host = name ?? bracketed
  const port = Number(digits ?? defaultPeerPort)
  // A lone number is a port without its host, though the system would read it as an address.
  if (host !== undefined && !/^\d+$/.test(host) && port >= 1 && port <= 65_535)
    return { host, port }
  throw new RangeError(
    `${JSON.stringify(text)} is not the address of a peer: write HOST:PORT, such as 127.0.0.1:${defaultPeerPort}`,
  )
}
