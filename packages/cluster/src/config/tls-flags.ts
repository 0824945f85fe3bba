import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { NodeTls } from '../network/tls.ts'
import { type GivenFlags, NodeOptionsError, required } from './flag-values.ts'

export const tlsFlags = {
  cert: { type: 'string' },
  key: { type: 'string' },
  ca: { type: 'string' },
  'client-cert-auth': { type: 'boolean' },
} as const

/** Reads the files that the flags name; undefined without such flags. @throws NodeOptionsError */
export function parseTlsFlags(given: GivenFlags<typeof tlsFlags>): NodeTls | undefined {
  if ((given.cert ?? given.key ?? given.ca ?? given['client-cert-auth']) === undefined)
    return undefined
  const requireClientCertificate = given['client-cert-auth'] ?? false
  const cert = readPem('--cert', given.cert, 'certificate')
  const key = readPem('--key', given.key, 'private key')
  if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) {
    throw new NodeOptionsError(`--key ${given.key} is not the key of --cert ${given.cert}`)
  }
  const needsAuthority = given.ca !== undefined || requireClientCertificate
  return {
    cert,
    key,
    ...(needsAuthority && { ca: readPem('--ca', given.ca, 'certificate') }),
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
    const pem = readFileSync(path, 'utf8')
    if (what === 'certificate') new X509Certificate(pem)
    else createPrivateKey(pem)
    return pem
  } catch (error) {
    const { syscall, code } = error as NodeJS.ErrnoException
    const fault = syscall ? `cannot be read (${code})` : `is not a ${what} in PEM format`
    throw new NodeOptionsError(`${flag} ${path} ${fault}`)
  }
}
