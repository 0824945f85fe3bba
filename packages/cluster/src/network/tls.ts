import { connect, createServer, isIP, type Server, type Socket } from 'node:net'
import {
  connect as connectTls,
  createServer as createTlsServer,
  type SecureContextOptions,
  type TLSSocket,
} from 'node:tls'
import type { Address } from './address.ts'
import { connectionOptions } from './address.ts'
import { writeFrame } from './frame-writer.ts'
import { encodeHandshake, handshakeTimeoutMs } from './handshake.ts'
import { type PlaintextFallback, plaintextRefusal } from './plaintext-fallback.ts'

/** A node's certificate, and what it demands of the other side. The strings are PEM, not paths. */
export interface NodeTls {
  readonly cert: string
  readonly key: string
  /** The authority that signed the peers' certificates. Without it, all nodes must share `cert`. */
  readonly ca?: string
  /** Whether clients must show a certificate too. Peers always must. */
  readonly requireClientCertificate: boolean
  /** If true, the client port has no TLS. */
  readonly isForPeersOnly?: boolean
  /** If set, peers without TLS are allowed while authentication is disabled. */
  readonly plaintextFallback?: PlaintextFallback
  /** If true, a client's certificate only admits it, and its common name does not log it in as a user. */
  readonly ignoresCommonName?: boolean
  readonly algorithms?: Pick<SecureContextOptions, 'ciphers' | 'minVersion' | 'maxVersion'>
  /** If given, the certificate of an incoming connection must have one of these common names. */
  readonly allowedCommonNames?: readonly string[] | undefined
  /** If given, the certificate of an incoming connection must be valid for one of these hosts. */
  readonly allowedHosts?: readonly string[] | undefined
}

/** The extended key usage serverAuth (RFC 5280, section 4.2.1.12). */
const serverUsage = '1.3.6.1.5.5.7.3.1'

/** The first byte of a TLS connection. A plaintext handshake begins with the 0 of its length. */
const tlsRecordType = 0x16

/** The system's CAs are never trusted: anybody can get a certificate from them. */
export function credentials({ cert, key, ca, algorithms }: NodeTls) {
  return { cert, key, ca: ca ?? cert, rejectUnauthorized: true, ...algorithms }
}

/** Whether the verified certificate of an incoming connection also has one of the allowed names. */
export function isAllowed(
  socket: TLSSocket,
  { allowedCommonNames, allowedHosts }: NodeTls,
): boolean {
  if (allowedCommonNames) {
    const name = socket.getPeerCertificate().subject?.CN
    if (typeof name !== 'string' || !allowedCommonNames.includes(name)) return false
  }
  if (allowedHosts === undefined) return true
  const certificate = socket.getPeerX509Certificate()
  return allowedHosts.some((host) =>
    isIP(host) ? certificate?.checkIP(host) : certificate?.checkHost(host, { subject: 'never' }),
  )
}

/** Connects to a peer. With TLS, `ready` is called only if its certificate is valid for its address. */
export function dialPeer(address: Address, tls: NodeTls | undefined, ready: () => void): Socket {
  const fallback = tls?.plaintextFallback
  if (tls === undefined || fallback?.appliesTo(address)) {
    const socket = connect({ ...address, ...connectionOptions }, ready)
    fallback?.dialledWithoutTls(address, socket)
    return socket
  }
  const name = isIP(address.host) === 0 && { servername: address.host }
  const socket = connectTls({ ...address, ...name, ...credentials(tls) }, ready).setNoDelay()
  fallback?.dialledWithTls(address, socket)
  return socket
}

/** A server for peers. With TLS, a client-only certificate is not accepted. */
export function createPeerServer(
  tls: NodeTls | undefined,
  accept: (socket: Socket) => void,
): Server {
  if (tls === undefined) return createServer(connectionOptions, accept)
  const secure = createTlsPeerServer(tls, accept)
  const fallback = tls.plaintextFallback
  if (fallback === undefined) return secure
  return createServer(connectionOptions, (socket) => {
    const close = () => socket.destroy()
    socket.on('error', close).setTimeout(handshakeTimeoutMs, close)
    socket.once('data', (first: Buffer) => {
      socket.setTimeout(0).pause().unshift(first)
      if (first[0] === tlsRecordType) secure.emit('connection', socket)
      else void acceptPlaintext(socket, fallback, accept)
    })
  })
}

async function acceptPlaintext(
  socket: Socket,
  fallback: PlaintextFallback,
  accept: (socket: Socket) => void,
): Promise<void> {
  if (await fallback.admits(socket)) accept(socket)
  else {
    writeFrame(socket, encodeHandshake({ kind: 'refused', reason: plaintextRefusal }))
    socket.destroySoon()
  }
  socket.resume()
}

function createTlsPeerServer(tls: NodeTls, accept: (socket: Socket) => void): Server {
  const options = { requestCert: true, handshakeTimeout: handshakeTimeoutMs }
  return createTlsServer({ ...connectionOptions, ...credentials(tls), ...options }, (socket) => {
    const usages = socket.getPeerCertificate().ext_key_usage
    const isNode = usages === undefined || usages.includes(serverUsage)
    if (isNode && isAllowed(socket, tls)) accept(socket)
    else socket.destroy()
  }).on('tlsClientError', (_error, socket) => socket.destroy())
}
