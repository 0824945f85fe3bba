import { readFileSync } from 'node:fs'
import { type ConnectOptions, createReplica, Supervisor } from '@quorate/cluster'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { quorateJson } from '../testing/command.ts'

const timeoutMs = 90_000

test('clients and replicas work over mutual TLS, with the files of quorate certificates', async () => {
  const { files } = await quorateJson('certificates', temporaryFolder())
  const ca = readFileSync(files.ca)
  const tlsOf = (who: string) => ({
    ca,
    cert: readFileSync(files[who]),
    key: readFileSync(files[`${who}Key`]),
  })
  const flags = () => [
    `--cert=${files.node}`,
    `--key=${files.nodeKey}`,
    `--ca=${files.ca}`,
    '--client-cert-auth',
  ]
  const cluster = await Supervisor.start({ protocol: 'raft', nodes: 1, flags })
  onTestFinished(() => cluster.stop())
  const put = (options: Partial<ConnectOptions>) => {
    const client = cluster.connect({ timeoutMs, ...options })
    onTestFinished(() => client.close())
    return client.put('k', 'v')
  }
  await expect(put({ tls: {} })).rejects.toThrow('TLS failed')
  await expect(put({ tls: { ca }, timeoutMs: 200 })).rejects.toThrow('was not done')
  await expect(put({ timeoutMs: 200 })).rejects.toThrow('was not done')
  expect(await put({ tls: tlsOf('client') })).toEqual({ revision: 2 })

  const members = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
  const replicas = await Promise.all(
    members.map((self) =>
      createReplica({ members, self, directory: temporaryFolder(), tls: tlsOf('node'), timeoutMs }),
    ),
  )
  onTestFinished(async () => void (await Promise.all(replicas.map((replica) => replica.close()))))
  await replicas[0]?.put('k', 'sealed')
  expect(await replicas[1]?.get('k')).toBe('sealed')
})
