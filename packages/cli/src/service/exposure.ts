import { clientTlsOf, type NodeOptions } from '@quorate/cluster/config/node-options'
import { isLoopback } from '@quorate/cluster/network/address'
import { UsageError } from '@quorate/primitives/usage-error'

/** @throws UsageError if other machines could use the node without TLS, or without authentication */
export function checkListenSecurity(options: NodeOptions): void {
  const { bind, clientPort, rootPassword } = options
  if (isLoopback(bind)) return
  const reached = `other machines can reach ${bind}`
  const tls = clientPort === 0 ? options.tls : clientTlsOf(options)
  if (tls === undefined) {
    throw new UsageError(
      `${reached}: use TLS and authentication (see quorate certificates), or --insecure on a network that you trust`,
    )
  }
  if (tls.plaintextFallback && rootPassword === undefined) {
    throw new UsageError(
      `${reached}, and anybody could join: remove --allow-plaintext-peers, or add --insecure on a network that you trust`,
    )
  }
  if (clientPort !== 0 && !tls.requireClientCertificate && rootPassword === undefined) {
    throw new UsageError(
      `${reached}, and anybody could write: add --client-cert-auth or --root-password-file, or --insecure if that is meant`,
    )
  }
}
