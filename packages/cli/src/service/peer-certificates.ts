import { X509Certificate } from 'node:crypto'
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { NodeOptionsError } from '@quorate/cluster/config/node-options'
import { readTlsFiles } from '@quorate/cluster/config/tls-flags'
import { writeSecretFile } from '@quorate/operating-system/secret-file'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'
import { certificateFiles } from './certificate-files.ts'

const validDays = 3_650
/** A cluster renews its certificates only when it starts, and may then run for a long time. */
const renewalMs = 365 * 86_400_000

/**
 * Gives a folder of `quorate up` private certificates for its peers, unless it has usable ones.
 * @returns the flags with which a node uses them
 * @throws UsageError
 */
export async function ensurePeerCertificates(dataFolder: string): Promise<string[]> {
  const folder = join(dataFolder, 'peer-tls')
  const { ca, node: cert, nodeKey: key } = certificateFiles(folder)
  if (!areUsable({ ca, cert, key })) await createCertificates(folder)
  return ['--cert', cert, '--key', key, '--ca', ca, '--no-client-tls', '--allow-plaintext-peers']
}

function areUsable(paths: Record<'ca' | 'cert' | 'key', string>): boolean {
  try {
    const { cert } = readTlsFiles(paths, paths, false)
    return Date.parse(new X509Certificate(cert).validTo) > Date.now() + renewalMs
  } catch (error) {
    if (error instanceof NodeOptionsError) return false
    throw error
  }
}

async function createCertificates(folder: string): Promise<void> {
  const { developmentCertificates } = await import('./certificates.ts')
  const pems = await developmentCertificates(['localhost', '127.0.0.1', '::1'], validDays)
  const paths = certificateFiles(folder)
  try {
    // After a crash, files of two authorities must not pass for a complete set.
    rmSync(folder, { recursive: true, force: true })
    mkdirSync(folder, { mode: 0o700 })
    for (const file of ['ca', 'node', 'nodeKey'] as const)
      writeSecretFile(paths[file], pems[file], 'wx')
  } catch (error) {
    throw new UsageError(`cannot write into '${folder}': ${plainReason(error)}`)
  }
}
