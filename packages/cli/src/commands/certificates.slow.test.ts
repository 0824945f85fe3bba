import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorate, quorateJson } from '../testing/command.ts'

test('one CA signs for the given hosts, and existing files are never overwritten', async () => {
  const folder = temporaryFolder()
  const { files } = await quorateJson('certificates', folder, '--host', '10.0.0.1, DB.example')
  const read = (path: string) => new X509Certificate(readFileSync(path))
  const [authority, node, client] = [read(files.ca), read(files.node), read(files.client)]
  expect([node, client].map((signed) => signed.verify(authority.publicKey))).toEqual([true, true])
  expect(node.checkPrivateKey(createPrivateKey(readFileSync(files.nodeKey)))).toBe(true)
  expect(['::1', '10.0.0.1', '10.0.0.2'].filter((ip) => node.checkIP(ip))).toEqual([
    '::1',
    '10.0.0.1',
  ])
  expect(node.checkHost('db.example')).toBe('db.example')
  const clientAuthentication = '1.3.6.1.5.5.7.3.2'
  expect(client.keyUsage).toEqual([clientAuthentication])
  expect(statSync(files.clientKey).mode & 0o077).toBe(0)

  const again = await quorate('certificates', folder)
  expect(again).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('is not empty') })
  expect(read(files.ca).fingerprint256).toBe(authority.fingerprint256)
})
