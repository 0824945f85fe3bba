import { writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { EtcdMembers, untilReady } from '../testing/etcd-members.ts'

test('a configuration that asks for client certificates on an http URL does not start', async () => {
  const members = await EtcdMembers.prepare()
  await quorateIn(members.folder, 'certificates', 'tls')
  writeFileSync(
    join(members.folder, 'etcd.yaml'),
    `listen-client-urls: ${members.url('a', 'client')}
listen-peer-urls: ${members.url('a', 'peer')}
client-transport-security:
  cert-file: tls/node.pem
  key-file: tls/node-key.pem
  trusted-ca-file: tls/ca.pem
  client-cert-auth: true`,
  )
  await expect(untilReady(members.launch('a', ['--config-file=etcd.yaml']))).rejects.toThrow(
    /code 2.*client-cert-auth in etcd.yaml would have no effect/,
  )
})

test('on loopback, a request with a foreign Host is refused until that host is listed', async () => {
  const members = await EtcdMembers.prepare()
  const answer = () =>
    new Promise((resolve, reject) => {
      const options = { headers: { host: 'other.example' }, agent: false }
      get(`${members.url('a', 'client')}/kv/missing`, options, (response) =>
        response.on('data', (body) => resolve(`${response.statusCode} ${body}`)),
      ).on('error', reject)
    })
  await members.start('a')
  expect(await answer()).toMatch(/^403 .*--host-whitelist/)
  await members.stop('a')
  await members.start('a', '--host-whitelist=other.example')
  expect(await answer()).toMatch(/^404 /)
})

test('without peer TLS, authentication needs --insecure, also after a restore', async () => {
  const members = await EtcdMembers.prepare()
  await members.start('a')
  await members.etcdctl('a', 'user', 'add', 'root:secret')
  await members.etcdctl('a', 'user', 'grant-role', 'root', 'root')
  await expect(members.etcdctl('a', 'auth', 'enable')).rejects.toThrow(/no TLS.*--insecure/)
  await members.stop('a')
  await members.start('a', '--insecure')
  await members.etcdctl('a', 'auth', 'enable')
  await members.stop('a')

  await quorateIn(members.folder, 'backup', 'backup.db', '--from=a.etcd')
  await quorateIn(members.folder, 'restore', 'backup.db', '--data-dir=b.etcd')
  for (const name of ['a', 'b'] as const)
    await expect(members.start(name)).rejects.toThrow(/code 2.*--peer-cert-file.*--insecure/s)
  await quorateIn(members.folder, 'certificates', 'tls')
  await members.start(
    'b',
    `--listen-peer-urls=${members.url('b', 'peer', 'https')}`,
    '--peer-cert-file=tls/node.pem',
    '--peer-key-file=tls/node-key.pem',
    '--peer-trusted-ca-file=tls/ca.pem',
  )
  expect((await fetch(`${members.url('b', 'client')}/kv/a`)).status).toBe(401)
})
