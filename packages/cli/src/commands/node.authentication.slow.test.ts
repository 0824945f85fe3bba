// Nodes with the flags that `quorate up` gives them, one of which misses the enabling of authentication.
import { once } from 'node:events'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { post } from '@quorate/cluster/etcd/testing/http-client'
import { type Address, parseAddress } from '@quorate/cluster/network/address'
import { LocalNodes } from '@quorate/cluster/testing/local-nodes'
import { until } from '@quorate/cluster/testing/raw-peer'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { ensurePeerCertificates } from '../service/peer-certificates.ts'
import { quorate } from '../testing/command.ts'

async function prepare() {
  const nodes = await LocalNodes.prepare()
  const flags = (await ensurePeerCertificates(temporaryFolder())).join(' ')
  const ports = await freePorts(3)
  const start = (index: number) => nodes.start(index, flags, { clientPort: ports[index] as number })
  const enable = async () => {
    const url = `http://127.0.0.1:${ports[0]}`
    await post(url, 'auth/user/add', { name: 'root', password: 'secret' })
    await post(url, 'auth/user/grant', { user: 'root', role: 'root' })
    expect(await post(url, 'auth/enable')).not.toHaveProperty('message')
  }
  return { nodes, ports, start, enable }
}

test('such a node gives no backup without a quorum, and passes no plaintext join on', async () => {
  const { nodes, ports, start, enable } = await prepare()
  for (const index of [0, 1, 2]) await start(index)
  await nodes.agree()
  await nodes.stop(2)
  await nodes.agree()
  await enable()
  await nodes.stopAll()
  const { transport } = await start(2)
  const file = join(temporaryFolder(), 'backup')
  expect(await quorate('backup', file, '--port', `${ports[2]}`)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('cannot tell whether a password is needed'),
  })

  const joining = nodes.start(3, `--join ${nodes.address(2)}`).catch(String)
  for (const index of [0, 1]) await start(index)
  expect(await joining).toContain('cannot join')
  await nodes.agree()
  expect([nodes.at(0).members.list().length, transport.peers]).toEqual([3, [0, 1]])
})

test('two nodes with certificates do not stay in plaintext after a TLS handshake has failed', async () => {
  const { nodes, start, enable } = await prepare()
  // As a process that is killed just after it has accepted a connection.
  const dying = createServer((socket) => {
    dying.close()
    socket.once('data', () => socket.destroy())
  })
  await start(0)
  await once(dying.listen(parseAddress(nodes.address(1)) as Address), 'close')
  for (const index of [1, 2]) await start(index)
  await nodes.agree()
  await until(() => nodes.at(1).transport.isDialledBy(0))
  expect(nodes.at(1).transport.plaintextPeers()).toEqual([])
  await enable()
})
