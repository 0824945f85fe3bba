import { freePorts } from '@quorate/operating-system/free-ports'
import { expect, test } from 'vitest'
import { etcdctl, lacksEtcdctl, testEtcd3, testEtcdctl } from './testing/client-tests.ts'
import { eventually } from './testing/eventually.ts'
import { protocols, startService } from './testing/service-cluster.ts'

const setups = [
  ...protocols.map((protocol) => ({ protocol, nodes: 3 })),
  { flags: ['--node-http2'] },
]

testEtcd3(setups)
testEtcdctl([{ nodes: 1 }, ...setups])

test.skipIf(lacksEtcdctl)(
  'etcdctl changes members and moves the leader (needs etcdctl)',
  async () => {
    const { url, urlOf, node, leader } = await startService({ nodes: 3 })
    const [port] = await freePorts(1)
    const add = `member add new --learner --peer-urls=http://127.0.0.1:${port}`
    const [, id] = /Member +(\w+) added/.exec(await etcdctl(url, add)) ?? []
    expect(await etcdctl(url, 'member list')).toMatch(new RegExp(`${id}, .*:${port}.*true`))
    expect(await etcdctl(url, add)).toContain('Peer URLs already exists')
    expect(await etcdctl(url, `member promote ${id}`)).toContain('in sync with leader')
    expect(await etcdctl(url, `member remove ${id}`)).toContain('removed')
    await eventually(async () => {
      const from = await leader()
      const to = (from + 1) % 3
      expect(
        await etcdctl(urlOf(from), `move-leader ${node(0).members.idOf(to).toString(16)}`),
      ).toContain('transferred')
      expect(await leader()).toBe(to)
    })
  },
)
