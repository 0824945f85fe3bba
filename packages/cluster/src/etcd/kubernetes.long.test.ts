import { expect, onTestFinished, test } from 'vitest'
import { Supervisor } from '../supervisor/supervisor.ts'
import { bundledNode } from '../testing/start-cluster.ts'
import { eventually } from './testing/eventually.ts'
import {
  installedKubernetesVersion,
  KubeApiserver,
  watchListQuery,
} from './testing/kube-apiserver.ts'

const version = installedKubernetesVersion()
const configMaps = '/api/v1/namespaces/test/configmaps'
const secrets = '/api/v1/namespaces/test/secrets'

async function namesIn(kube: KubeApiserver, path: string, limit: number): Promise<string[][]> {
  const pages: string[][] = []
  for await (const { items } of kube.pages(path, limit))
    pages.push(items.map(({ metadata }) => metadata.name))
  return pages
}

test.skipIf(version === undefined)(
  version
    ? `kube-apiserver ${version} runs on the store, and restarts with more than 32 MiB of Secrets`
    : 'kube-apiserver runs on the store (needs kube-apiserver)',
  async () => {
    const store = await Supervisor.start({ protocol: 'raft', nodes: 3, program: bundledNode })
    const kube = new KubeApiserver(store.endpoints.map((endpoint) => `http://${endpoint}`))
    onTestFinished(async () => {
      await kube.stop()
      await store.stop()
    })
    await kube.start()
    await kube.untilCached('configmaps')
    const create = async (path: string, name: string, data?: object) =>
      JSON.parse(await kube.send('POST', path, { metadata: { name }, data })).metadata
    await create('/api/v1/namespaces', 'test')
    const first = await create(configMaps, 'a')
    for (const name of 'bcde') await create(configMaps, name)
    expect(await namesIn(kube, configMaps, 2)).toEqual([['a', 'b'], ['c', 'd'], ['e']])

    const update = { metadata: first, data: { changed: 'yes' } }
    await kube.send('PUT', `${configMaps}/a`, update)
    await expect(kube.send('PUT', `${configMaps}/a`, update)).rejects.toThrow('409')
    await kube.send('DELETE', `${configMaps}/e`)
    const added = (names: string) => [...names].map((name) => `ADDED ${name}`)
    expect(await kube.watch(configMaps, `resourceVersion=${first.resourceVersion}`, 6)).toEqual([
      ...added('bcde'),
      'MODIFIED a',
      'DELETED e',
    ])
    const watchList = async () => (await kube.watch(configMaps, watchListQuery, 5)).sort()
    expect(await watchList()).toEqual([...added('abcd'), 'BOOKMARK'])

    const data = { value: Buffer.alloc(900_000, 'x').toString('base64') }
    for (let secret = 0; secret < 40; secret++) await create(secrets, `s${secret}`, data)
    // The cache of ConfigMaps is now behind the store's revision, and catches up through a progress request.
    await eventually(async () => {
      const before = await cachedLists(kube)
      expect(await namesIn(kube, configMaps, 0)).toEqual([['a', 'b', 'c', 'd']])
      expect(await cachedLists(kube)).toBeGreaterThan(before)
    })

    await kube.kill()
    await kube.start()
    await kube.untilCached('secrets')
    await kube.untilCached('configmaps')
    expect((await namesIn(kube, secrets, 0)).flat()).toHaveLength(40)
    expect(await watchList()).toEqual([...added('abcd'), 'BOOKMARK'])
  },
)

/** How many consistent lists of ConfigMaps the watch cache has answered. */
async function cachedLists(kube: KubeApiserver): Promise<number> {
  const counter =
    /^apiserver_watch_cache_consistent_read_total\{.*"configmaps",success="true"\} (\d+)/m
  return Number(counter.exec(await kube.send('GET', '/metrics'))?.[1] ?? 0)
}
