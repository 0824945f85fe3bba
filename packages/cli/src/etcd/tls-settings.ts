import { getCiphers } from 'node:tls'
import { readTlsFiles } from '@quorate/cluster/config/tls-flags'
import type { Listener } from '@quorate/cluster/network/address'
import type { NodeTls } from '@quorate/cluster/network/tls'
import type { Settings } from './settings.ts'

const flags = {
  clients: {
    cert: 'cert-file',
    key: 'key-file',
    ca: 'trusted-ca-file',
    commonNames: 'client-cert-allowed-cn',
    hosts: 'client-cert-allowed-hostname',
  },
  peers: {
    cert: 'peer-cert-file',
    key: 'peer-key-file',
    ca: 'peer-trusted-ca-file',
    commonNames: 'peer-cert-allowed-cn',
    hosts: 'peer-cert-allowed-hostname',
  },
} as const

const versions = { 'TLS1.2': 'TLSv1.2', 'TLS1.3': 'TLSv1.3' } as const

/**
 * Reads the certificates for the listeners of clients or of peers; undefined if none of them uses https.
 * @throws UsageError or NodeOptionsError
 */
export function tlsFor(
  side: keyof typeof flags,
  listeners: readonly Listener[],
  settings: Settings,
): NodeTls | undefined {
  const { cert, key, ca, commonNames, hosts } = flags[side]
  if (!listeners.some(({ isSecure }) => isSecure)) {
    if (settings.text(cert) !== undefined)
      settings.warn(
        `${settings.sourceOf(cert)} has no effect, because no URL for ${side} begins with https`,
      )
    return undefined
  }
  if (settings.text(cert) === undefined)
    throw settings.error(cert, `is missing, but a URL for ${side} begins with https`)
  const allowedCommonNames = settings.list(commonNames)
  const allowedHosts = settings.list(hosts)
  if (allowedCommonNames && allowedHosts)
    throw settings.error(commonNames, `and ${settings.sourceOf(hosts)} are both set: remove one`)
  // As in etcd, a trusted CA alone makes certificates mandatory, but does not make them name users.
  const namesUsers = settings.text('client-cert-auth') === 'true'
  const requiresCertificate =
    side === 'peers' ||
    namesUsers ||
    (settings.text(ca) ?? allowedCommonNames ?? allowedHosts) !== undefined
  if (requiresCertificate && settings.text(ca) === undefined) {
    throw settings.error(
      ca,
      `is missing: name the CA that signed the certificates of ${side}, since the system's CAs are not trusted`,
    )
  }
  const files = readTlsFiles(
    { cert: settings.text(cert), key: settings.text(key), ca: settings.text(ca) },
    { cert: settings.sourceOf(cert), key: settings.sourceOf(key), ca: settings.sourceOf(ca) },
    requiresCertificate,
  )
  return {
    ...files,
    allowedCommonNames,
    allowedHosts,
    ignoresCommonName: !namesUsers,
    algorithms: algorithmsOf(settings),
  }
}

function algorithmsOf(settings: Settings): NonNullable<NodeTls['algorithms']> {
  const minVersion = versions[settings.choice('tls-min-version', ['TLS1.2', 'TLS1.3']) ?? 'TLS1.2']
  const maxVersion = versions[settings.choice('tls-max-version', ['TLS1.2', 'TLS1.3']) ?? 'TLS1.3']
  if (minVersion > maxVersion)
    throw settings.error('tls-min-version', `is above ${settings.sourceOf('tls-max-version')}`)
  const ciphers = settings.list('cipher-suites')?.map((suite) => {
    const name = openSslName(suite)
    if (getCiphers().includes(name.toLowerCase())) return name
    throw settings.error('cipher-suites', `has '${suite}', which Node.js does not offer: remove it`)
  })
  return { minVersion, maxVersion, ...(ciphers && { ciphers: ciphers.join(':') }) }
}

/** Go uses the IANA names of cipher suites. OpenSSL does so only for those of TLS 1.3, which have no `_WITH_`. */
function openSslName(suite: string): string {
  if (!suite.includes('_WITH_')) return suite
  return suite
    .replace(/^TLS_(RSA_)?/, '')
    .replace('WITH_', '')
    .replace(/AES_(\d+)(_CBC)?/, 'AES$1')
    .replace('POLY1305_SHA256', 'POLY1305')
    .replaceAll('_', '-')
}
