import { getCiphers } from 'node:tls'
import { readTlsFiles } from '@quorate/cluster/config/tls-flags'
import type { Listener } from '@quorate/cluster/network/address'
import type { NodeTls } from '@quorate/cluster/network/tls'
import type { UsageError } from '@quorate/primitives/usage-error'
import type { HonouredFlag } from './flag-table.ts'
import type { Settings } from './settings.ts'

const flags = {
  clients: {
    cert: 'cert-file',
    key: 'key-file',
    ca: 'trusted-ca-file',
    certAuth: 'client-cert-auth',
    commonNames: 'client-cert-allowed-cn',
    hosts: 'client-cert-allowed-hostname',
  },
  peers: {
    cert: 'peer-cert-file',
    key: 'peer-key-file',
    ca: 'peer-trusted-ca-file',
    certAuth: 'peer-client-cert-auth',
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
  const { cert, key, ca, certAuth, commonNames, hosts } = flags[side]
  if (!listeners.some(({ isSecure }) => isSecure)) {
    const given =
      [cert, key, ca, commonNames, hosts].find((flag) => settings.text(flag) !== undefined) ??
      (settings.text(certAuth) === 'true' ? certAuth : undefined)
    if (given) throw noEffectError(settings, given, `no URL for ${side}`)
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

/** A secure URL for metrics may use the certificates, but protects no data. @throws UsageError */
export function refuseUnusedClientAuth(settings: Settings, clients: readonly Listener[]): void {
  if (settings.text('client-cert-auth') === 'true' && !clients.some(({ isSecure }) => isSecure))
    throw noEffectError(settings, 'client-cert-auth', 'no URL for clients')
}

/** For a member without any https URL. @throws UsageError if a setting restricts TLS all the same */
export function refuseUnusedAlgorithms(settings: Settings): void {
  const { minVersion, maxVersion } = versionsOf(settings)
  if (minVersion !== versions['TLS1.2']) throw noEffectError(settings, 'tls-min-version', 'no URL')
  if (maxVersion !== versions['TLS1.3']) throw noEffectError(settings, 'tls-max-version', 'no URL')
  // etcd's sample configuration, from which many files were copied, lists cipher suites and has no https URL.
  if (settings.text('cipher-suites') !== undefined)
    settings.warn(
      `${settings.sourceOf('cipher-suites')} has no effect, because no URL begins with https`,
    )
}

function noEffectError(settings: Settings, flag: HonouredFlag, urls: string): UsageError {
  return settings.error(
    flag,
    `would have no effect, because ${urls} begins with https: change the URLs, or remove the setting`,
  )
}

function versionsOf(settings: Settings) {
  const choice = (flag: HonouredFlag) => settings.choice(flag, ['TLS1.2', 'TLS1.3'])
  return {
    minVersion: versions[choice('tls-min-version') ?? 'TLS1.2'],
    maxVersion: versions[choice('tls-max-version') ?? 'TLS1.3'],
  }
}

function algorithmsOf(settings: Settings): NonNullable<NodeTls['algorithms']> {
  const { minVersion, maxVersion } = versionsOf(settings)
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
