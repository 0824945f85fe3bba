import { writeFileSync } from 'node:fs'
import { parseTlsFlags } from '@quorate/cluster/config/tls-flags'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { certificateFiles } from './certificate-files.ts'
import { developmentCertificates } from './certificates.ts'

test('a node reads a certificate in UTF-16 only if the file has a byte order mark', async () => {
  const { node, nodeKey } = await developmentCertificates(['localhost'], 1)
  const { node: cert, nodeKey: key } = certificateFiles(temporaryFolder())
  writeFileSync(key, nodeKey)
  writeFileSync(cert, `\ufeff${node}`, 'utf16le')
  expect(parseTlsFlags({ cert, key })).toMatchObject({ cert: node, key: nodeKey })
  writeFileSync(cert, node, 'utf16le')
  expect(() => parseTlsFlags({ cert, key })).toThrow(`--cert ${cert} is not UTF-8 text`)
})
