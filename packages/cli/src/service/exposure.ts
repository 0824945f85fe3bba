import type { NodeOptions } from '@quorate/cluster/config/node-options'
import { isLoopback } from '@quorate/cluster/network/address'
import { UsageError } from '@quorate/engines/usage-error'

/** The flag that skips `checkListenSecurity`, for commander. */
export const insecureFlag = [
  '--insecure',
  'allow remote access without TLS and authentication',
] as const

/** @throws UsageError if other machines could use the node without TLS, or without authentication */
export function checkListenSecurity({ bind, tls, clientPort, rootPassword }: NodeOptions): void {
  if (isLoopback(bind)) return
  const reached = `other machines can reach ${bind}`
  if (tls === undefined) {
    throw new UsageError(
      `${reached}: use TLS and authentication (see quorate certificates), or --insecure on a network that you trust`,
    )
  }
  if (clientPort !== 0 && !tls.requireClientCertificate && rootPassword === undefined) {
    throw new UsageError(
      `${reached}, and anybody could write: add --client-cert-auth or --root-password-file, or --insecure if that is meant`,
    )
  }
}
