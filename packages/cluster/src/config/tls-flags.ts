import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { decodeText, EncodingError } from '@quorate/operating-system/decode-text'
import { PlaintextFallback } from '../network/plaintext-fallback.ts'
import type { NodeTls } from '../network/tls.ts'
import { type GivenFlags, NodeOptionsError, required } from './flag-values.ts'

export const tlsFlags = {
  cert: { type: 'string' },
  key: { type: 'string' },
  ca: { type: 'string' },
  'client-cert-auth': { type: 'boolean' },
  'no-client-tls': { type: 'boolean' },
  'allow-plaintext-peers': { type: 'boolean' },
} as const

/** Reads the files that the flags name; undefined without such flags. @throws NodeOptionsError */
export function parseTlsFlags(given: GivenFlags<typeof tlsFlags>): NodeTls | undefined {
  const names = Object.keys(tlsFlags) as (keyof typeof tlsFlags)[]
  if (names.every((name) => given[name] === undefined)) return undefined
  const requireClientCertificate = given['client-cert-auth'] ?? false
  if (requireClientCertificate && given['no-client-tls'])
    throw new NodeOptionsError('--client-cert-auth contradicts --no-client-tls: remove one of them')
  return {
    ...readTlsFiles(given, { cert: '--cert', key: '--key', ca: '--ca' }, requireClientCertificate),
    ...(given['no-client-tls'] && { isForPeersOnly: true }),
    ...(given['allow-plaintext-peers'] && { plaintextFallback: new PlaintextFallback() }),
  }
}

type TlsFile = 'cert' | 'key' | 'ca'

/**
 * Reads a certificate, its key and its authority.
 * @param flags the flags that gave the paths, for messages
 * @throws NodeOptionsError
 */
export function readTlsFiles(
  paths: { readonly [File in TlsFile]?: string | undefined },
  flags: Readonly<Record<TlsFile, string>>,
  requireClientCertificate: boolean,
): NodeTls {
  const cert = readPem(flags.cert, paths.cert, 'certificate')
  const key = readPem(flags.key, paths.key, 'private key')
  if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) {
    throw new NodeOptionsError(
      `${flags.key} ${paths.key} is not the key of ${flags.cert} ${paths.cert}`,
    )
  }
  const needsAuthority = paths.ca !== undefined || requireClientCertificate
  return {
    cert,
    key,
    ...(needsAuthority && { ca: readPem(flags.ca, paths.ca, 'certificate') }),
    requireClientCertificate,
  }
}

function readPem(
  flag: string,
  given: string | undefined,
  what: 'certificate' | 'private key',
): string {
  const path = required(given, `${flag} FILE`)
  try {
    const pem = decodeText(readFileSync(path), path)
    if (what === 'certificate') new X509Certificate(pem)
    else createPrivateKey(pem)
    return pem
  } catch (error) {
    if (error instanceof EncodingError) throw new NodeOptionsError(`${flag} ${error.message}`)
    const { syscall, code } = error as NodeJS.ErrnoException
    const fault = syscall ? `cannot be read (${code})` : `is not a ${what} in PEM format`
    throw new NodeOptionsError(`${flag} ${path} ${fault}`)
  }
}
