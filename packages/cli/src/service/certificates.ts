// The library below needs this to be loaded first.
import 'reflect-metadata'
import { KeyObject, type webcrypto } from 'node:crypto'
import { isIP } from 'node:net'
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509CertificateGenerator,
} from '@peculiar/x509'
import type { CertificateFile } from './certificate-files.ts'

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
const dayMs = 86_400_000

interface Subject {
  readonly name: string
  readonly keys: webcrypto.CryptoKeyPair
}

/**
 * Creates a certificate authority (CA), and one certificate each for nodes and clients, in PEM. The CA's
 * key is not returned, so nobody can sign more certificates with it.
 * @param hosts the names and IP addresses under which the nodes are reached
 */
export async function developmentCertificates(
  hosts: readonly string[],
  days: number,
): Promise<Record<CertificateFile, string>> {
  const authority = await newSubject('Quorate development authority')
  const node = await newSubject('node')
  const client = await newSubject('client')
  const signs = new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true)
  return {
    ca: await certify(authority, authority, days, [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true),
    ]),
    node: await certify(authority, node, days, [
      signs,
      // A node also connects to its peers.
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
      new SubjectAlternativeNameExtension(
        hosts.map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value })),
      ),
    ]),
    nodeKey: privateKeyOf(node),
    client: await certify(authority, client, days, [
      signs,
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.clientAuth]),
    ]),
    clientKey: privateKeyOf(client),
  }
}

async function newSubject(name: string): Promise<Subject> {
  const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify'])
  return { name: `CN=${name}`, keys }
}

async function certify(
  issuer: Subject,
  subject: Subject,
  days: number,
  extensions: readonly Extension[],
): Promise<string> {
  const certificate = await X509CertificateGenerator.create({
    subject: subject.name,
    issuer: issuer.name,
    publicKey: subject.keys.publicKey,
    signingKey: issuer.keys.privateKey,
    signingAlgorithm: algorithm,
    // A day early, for machines whose clocks are behind.
    notBefore: new Date(Date.now() - dayMs),
    notAfter: new Date(Date.now() + days * dayMs),
    extensions: [
      ...extensions,
      await SubjectKeyIdentifierExtension.create(subject.keys.publicKey),
      await AuthorityKeyIdentifierExtension.create(issuer.keys.publicKey),
    ],
  })
  return `${certificate.toString('pem')}\n`
}

function privateKeyOf({ keys }: Subject): string {
  return KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString()
}
