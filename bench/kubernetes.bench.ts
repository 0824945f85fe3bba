/**
 * Compares Quorate with etcd as the store of Kubernetes. Each has three nodes and its own kube-apiserver, on
 * this machine. They take turns, since the speed of a shared machine changes within seconds.
 * `--objects N` sets the number of ConfigMaps, and `--rounds N` how often the later steps are repeated.
 */
import { randomBytes } from 'node:crypto'
import { parseArgs } from 'node:util'
import { installedEtcdVersion } from '../packages/cluster/src/etcd/testing/etcd-server.ts'
import {
  installedKubernetesVersion,
  KubeApiserver,
  watchListQuery,
} from '../packages/cluster/src/etcd/testing/kube-apiserver.ts'
import { type Contender, leaderOf, processorMicros, startContender } from './service/contenders.ts'
import { countFlag } from './service/count-flag.ts'
import { median, print, row, withRatio } from './service/table.ts'
import { sized } from './size.ts'

const { values } = parseArgs({
  options: {
    objects: { type: 'string', default: sized('20000', '40') },
    rounds: { type: 'string', default: sized('3', '1') },
  },
})
const objects = countFlag('--objects', values.objects)
const rounds = countFlag('--rounds', values.rounds)
const writers = 32
const objectsPerTurn = 1_000
/** The page size of kubectl. */
const pageSize = 500
const configMaps = '/api/v1/namespaces/bench/configmaps'
const data = { text: randomBytes(3_000).toString('base64') }

interface Side {
  readonly store: Contender
  readonly kube: KubeApiserver
  /** The resource version before the first ConfigMap. */
  firstVersion: string
}

/** The processor time of the three nodes of the store, and the elapsed time. */
interface Cost {
  readonly processorMs: number
  readonly clockMs: number
}

const sum = (numbers: readonly number[]) => numbers.reduce((total, value) => total + value, 0)

/** Runs a step on each side in turn, and returns each side's combined cost. */
async function measure(
  sides: readonly Side[],
  turns: number,
  combine: typeof sum,
  step: (side: Side, turn: number) => Promise<void>,
): Promise<Cost[]> {
  const results = sides.map((side) => ({ side, costs: [] as Cost[] }))
  for (let turn = 0; turn < turns; turn += 1) {
    for (const { side, costs } of turn % 2 === 0 ? results : results.toReversed()) {
      const startMicros = processorMicros(side.store)
      const startMs = performance.now()
      await step(side, turn)
      const clockMs = performance.now() - startMs
      costs.push({ processorMs: (processorMicros(side.store) - startMicros) / 1000, clockMs })
    }
  }
  return results.map(({ costs }) => combined(costs, combine))
}

function combined(costs: readonly Cost[], combine: typeof sum): Cost {
  return {
    processorMs: combine(costs.map(({ processorMs }) => processorMs)),
    clockMs: combine(costs.map(({ clockMs }) => clockMs)),
  }
}

function report(step: string, costs: readonly Cost[]): readonly Cost[] {
  const cells = (figure: keyof Cost) => withRatio(costs.map((cost) => cost[figure]))
  row(step, ...cells('processorMs'), ...cells('clockMs'))
  return costs
}

async function create({ kube }: Side, turn: number): Promise<void> {
  let next = turn * objectsPerTurn
  const end = Math.min(objects, next + objectsPerTurn)
  const writer = async () => {
    while (next < end)
      await kube.send('POST', configMaps, { metadata: { name: `c${next++}` }, data })
  }
  await Promise.all(Array.from({ length: writers }, writer))
}

async function list({ kube }: Side): Promise<void> {
  let count = 0
  for await (const { items } of kube.pages(configMaps, pageSize)) count += items.length
  if (count !== objects) throw new Error(`the list has ${count} of ${objects} objects`)
}

async function watch({ kube }: Side, query: string): Promise<void> {
  const count = new Set(await kube.watch(configMaps, query, objects)).size
  if (count !== objects) throw new Error(`the watch has ${count} of ${objects} objects`)
}

/** kube-apiserver is ready before its caches are full, so this also waits for the cache of ConfigMaps. */
async function restart({ kube }: Side): Promise<void> {
  await kube.kill()
  await kube.start()
  await kube.untilCached('configmaps')
}

async function compare(sides: readonly Side[]): Promise<void> {
  const repeat = (step: (side: Side) => Promise<void>) => measure(sides, rounds, median, step)
  row('step', 'etcd, CPU ms', 'Quorate, CPU ms', 'ratio', 'etcd, ms', 'Quorate, ms', 'ratio')
  const steps = [
    report('create', await measure(sides, Math.ceil(objects / objectsPerTurn), sum, create)),
    report('list', await repeat(list)),
    report('watch', await repeat((side) => watch(side, watchListQuery))),
    report('restart kube-apiserver', await repeat(restart)),
  ]
  const totalOf = (side: number) =>
    combined(
      steps.map((costs) => costs[side] as Cost),
      sum,
    )
  report('total', [totalOf(0), totalOf(1)])
  // The watch cache answered the list and the watch above. Without it, the store has to.
  for (const { kube } of sides) {
    await kube.kill()
    await kube.start(['--watch-cache=false'])
  }
  report('list without the watch cache', await repeat(list))
  report(
    'watch without the watch cache',
    await repeat((side) => watch(side, `resourceVersion=${side.firstVersion}`)),
  )
}

const etcdVersion = installedEtcdVersion()
const kubernetesVersion = installedKubernetesVersion()
if (!(etcdVersion?.startsWith('3.6.') && kubernetesVersion && process.platform === 'linux'))
  print('Skipped: this needs Linux, etcd 3.6 and kube-apiserver. See bench/README.md.')
else {
  print(
    `etcd ${etcdVersion}, Kubernetes ${kubernetesVersion}, Node.js ${process.versions.node}, ${objects} objects of 4 kB. CPU: all three nodes of the store.\n`,
  )
  const sides: Side[] = []
  try {
    for (const name of ['etcd', 'Quorate'] as const) {
      const store = await startContender(name)
      const side = { store, kube: new KubeApiserver(store.urls), firstVersion: '' }
      sides.push(side)
      await leaderOf(store)
      await side.kube.start()
      const namespace = await side.kube.send('POST', '/api/v1/namespaces', {
        metadata: { name: 'bench' },
      })
      side.firstVersion = JSON.parse(namespace).metadata.resourceVersion
    }
    await compare(sides)
  } finally {
    for (const { kube, store } of sides) await Promise.all([kube.stop(), store.processes.stop()])
  }
}
