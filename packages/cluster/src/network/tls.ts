import { connect, createServer, isIP, type Server, type Socket } from 'node:net'
import { connect as connectTls, createServer as createTlsServer } from 'node:tls'
import type { Address } from './address.ts'
import { connectionOptions } from './address.ts'
import { handshakeTimeoutMs } from './handshake.ts'

/** A node's certificate, for peers and clients alike. The strings are PEM, not paths. */
export interface NodeTls {
  readonly cert: string
  readonly key: string
  /** The authority that signed the peers' certificates. Without it, all nodes must share `cert`. */
  readonly ca?: string
  /** Whether clients must show a certificate too. Peers always must. */
  readonly requireClientCertificate: boolean
}

/** The extended key usage serverAuth (RFC 5280, section 4.2.1.12). */
const serverUsage = '1.3.6.1.5.5.7.3.1'

/** The system's CAs are never trusted: anybody can get a certificate from them. */
function credentials({ cert, key, ca }: NodeTls) {
  return { cert, key, ca: ca ?? cert, rejectUnauthorized: true }
}

/** Connects to a peer. With TLS, `ready` is called only if its certificate is valid for its address. */
export function dialPeer(address: Address, tls: NodeTls | undefined, ready: () => void): Socket {
  if (tls === undefined) return connect({ ...address, ...connectionOptions }, ready)
  const name = isIP(address.host) === 0 && { servername: address.host }
  return connectTls({ ...address, ...name, ...credentials(tls) }, ready).setNoDelay()
}

/** A server for peers. With TLS, a client-only certificate is not accepted. */
export function createPeerServer(
  tls: NodeTls | undefined,
  accept: (socket: Socket) => void,
): Server {
  if (tls === undefined) return createServer(connectionOptions, accept)
  const options = { requestCert: true, handshakeTimeout: handshakeTimeoutMs }
  return createTlsServer({ ...connectionOptions, ...credentials(tls), ...options }, (socket) => {
    const usages = socket.getPeerCertificate().ext_key_usage
    if (usages === undefined || usages.includes(serverUsage)) accept(socket)
    else socket.destroy()
  }).on('tlsClientError', (_error, socket) => socket.destroy())
}
