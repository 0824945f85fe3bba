import { expect, test } from 'vitest'
import { eventually } from './testing/eventually.ts'
import { follow, http, post } from './testing/http-client.ts'
import { testRollingRestart } from './testing/rolling-restart-test.ts'
import { protocols, startService } from './testing/service-cluster.ts'

testRollingRestart('multi-paxos')

test.each(protocols)(
  'on %s, a partitioned leader serves only stale reads, and a lease expires under its successor',
  async (protocol) => {
    const { urlOf, leader, links } = await startService({ protocol, nodes: 3 })
    const old = await leader()
    const [alone, other] = [urlOf(old), urlOf(old + 1)]
    await post(alone, 'lease/grant', { ID: 1, TTL: 8 })
    await http('PUT', `${alone}/kv/a?lease=1`, 'old')
    const events = await follow(`${alone}/kv/a?watch`)
    links(old, 'cut')
    const refused = Promise.all([
      http('GET', `${alone}/kv/a`),
      http('POST', `${alone}/v3/lease/keepalive`, '{"ID":1}'),
      http('GET', `${alone}/health`),
    ])
    expect((await http('PUT', `${other}/kv/a?lease=1`, 'new')).json).toEqual({ revision: 3 })
    expect((await post(other, 'lease/keepalive', { ID: 1 })).result.TTL).toBe('8')
    expect((await refused).map(({ status }) => status)).toEqual([503, 503, 503])
    expect((await http('GET', `${alone}/kv/a?stale`)).text).toBe('old')
    await eventually(() => expect(events()).toContain('no leader'))
    links(old, 'heal')
    await eventually(async () => expect((await http('GET', `${alone}/kv/a`)).status).toBe(404))
  },
)
