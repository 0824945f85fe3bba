import { expect, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { protocols, startService } from '../etcd/testing/service-cluster.ts'

async function post(url: string, path: string, body: object = {}) {
  const response = await fetch(`${url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) })
  expect(response.status).toBe(200)
  return (await response.json()) as { header: { revision: string } }
}

test.each(protocols)(
  'on %s, a member that restarts without a quorum reports the revision from before its stop',
  async (protocol) => {
    // Raft then applies one entry in each turn of the event loop, so that calls arrive during the replay.
    const flags = protocol === 'raft' ? ['--param=maxAppliedAtOnce=1'] : []
    const { url, start, stop, service } = await startService({ protocol, nodes: 3, flags })
    const put = () => eventually(() => post(url, 'kv/put', { key: btoa('k') }))
    await Promise.all(Array.from({ length: 100 }, put))
    const { revision } = (await eventually(() => post(url, 'kv/range', { key: btoa('k') }))).header
    await Promise.all([0, 1, 2].map(stop))
    await start(0)
    const reported = () => /_current_revision (\d+)/.exec(service().metrics())?.[1]
    expect([revision, undefined]).toContain(reported())
    const answers = await Promise.all([
      post(url, 'maintenance/status'),
      post(url, 'cluster/member/list'),
    ])
    expect([...answers.map(({ header }) => header.revision), reported()]).toEqual(
      Array(3).fill(revision),
    )
  },
)
