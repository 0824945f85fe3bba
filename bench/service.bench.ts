/**
 * Compares the service with etcd: three nodes each on this machine, values of 100 bytes, 10,000 keys. The
 * two run alternately, and each figure is the median of its rounds, whose number `--rounds N` sets.
 * `QUORATE_BENCH_PARTS=grpc,library,failover` picks parts. The part `http2` runs only if it is named: it
 * measures Quorate with `--node-http2`.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { installedEtcdVersion } from '../packages/cluster/src/etcd/testing/etcd-server.ts'
import { type Contender, leaderOf, processorMicros, startContender } from './service/contenders.ts'
import { countFlag } from './service/count-flag.ts'
import { drivers } from './service/drivers.ts'
import { median, print, row, withRatio } from './service/table.ts'
import { sized } from './size.ts'

const { values } = parseArgs({ options: { rounds: { type: 'string', default: sized('15', '1') } } })
const keys = sized(10_000, 100)
/** V8 has finished optimizing the per-call code after about this many calls. */
const warmUpCalls = sized(20_000, 10)
/** Many short rounds, since the speed of a shared machine changes within seconds. */
const rounds = countFlag('--rounds', values.rounds)
const roundMs = sized(500, 20)
const kills = sized(15, 1)
const operations = ['put', 'read'] as const

type Pairing = readonly [Contender, keyof typeof drivers]

/** A closed-loop load: each client waits for its response before it sends the next request. */
async function load(
  [contender, kind]: Pairing,
  operation: (typeof operations)[number],
  clients: number,
  minCalls = 0,
) {
  const driver = drivers[kind](contender.urls[await leaderOf(contender)] as string)
  await driver.read('key-0')
  const startMicros = processorMicros(contender)
  const startMs = performance.now()
  let calls = 0
  const client = async () => {
    while (calls < minCalls || performance.now() < startMs + roundMs) {
      calls += 1
      await driver[operation](`key-${(calls * 7_919) % keys}`)
    }
  }
  await Promise.all(Array.from({ length: clients }, client))
  const rate = (1000 * calls) / (performance.now() - startMs)
  const micros = (processorMicros(contender) - startMicros) / calls
  driver.close()
  return { rate, micros }
}

async function compare(pairings: readonly Pairing[], counts: readonly number[]): Promise<void> {
  print(`\n${pairings.map(([{ name }, kind]) => `${name} with the ${kind} client`).join(', ')}\n`)
  row(
    'call',
    'clients',
    'etcd, µs',
    'Quorate, µs',
    'ratio',
    'etcd, calls/s',
    'Quorate, calls/s',
    'ratio',
  )
  for (const operation of operations) {
    // Writes every key, and warms up the JIT compiler, for many clients and for few.
    for (const pairing of pairings) {
      await load(pairing, operation, 64, keys)
      await load(
        pairing,
        operation,
        counts[0] as number,
        pairing[0].name === 'etcd' ? 0 : warmUpCalls,
      )
    }
    for (const clients of counts) {
      const results = pairings.map((pairing) => ({
        pairing,
        rounds: [] as { rate: number; micros: number }[],
      }))
      for (let round = 0; round < rounds; round += 1) {
        for (const result of results)
          result.rounds.push(await load(result.pairing, operation, clients))
      }
      const medians = (figure: 'rate' | 'micros') =>
        withRatio(results.map((result) => median(result.rounds.map((round) => round[figure]))))
      row(operation, clients, ...medians('micros'), ...medians('rate'))
    }
  }
}

/** From `kill -9` of the leader to the first acknowledged put. A follower is sent a new put every 20 ms. */
async function failoverMs(contender: Contender): Promise<number> {
  const leader = await leaderOf(contender)
  const driver = drivers.gRPC(contender.urls[(leader + 1) % 3] as string)
  await sleep(1_000)
  await driver.put('key-0')
  const startMs = performance.now()
  await contender.processes.kill(leader)
  const endsMs: number[] = []
  for (; endsMs.length === 0; await sleep(20))
    driver.put('key-0').then(
      () => endsMs.push(performance.now()),
      () => {},
    )
  driver.close()
  await contender.processes.startNode(leader)
  return (endsMs[0] as number) - startMs
}

async function compareFailover(contenders: readonly Contender[]): Promise<void> {
  const results = contenders.map((contender) => ({ contender, times: [] as number[] }))
  for (let kill = 0; kill < kills; kill += 1) {
    for (const { contender, times } of results) times.push(await failoverMs(contender))
  }
  print('')
  row(`${kills} leaders killed`, 'etcd, ms', 'Quorate, ms', 'ratio')
  row('median', ...withRatio(results.map(({ times }) => median(times))))
  row('longest', ...withRatio(results.map(({ times }) => times.reduce((a, b) => Math.max(a, b)))))
}

const version = installedEtcdVersion()
if (!version?.startsWith('3.6.') || process.platform !== 'linux')
  print('Skipped: this needs Linux and etcd 3.6. See bench/README.md.')
else {
  const wants = (part: string) => process.env.QUORATE_BENCH_PARTS?.includes(part) ?? true
  const started: Contender[] = []
  print(
    `etcd ${version}, Node.js ${process.versions.node}. µs: processor time of all three servers for one call.`,
  )
  try {
    for (const name of ['etcd', 'Quorate'] as const) started.push(await startContender(name))
    const [etcd, ours] = started as [Contender, Contender]
    if (wants('grpc'))
      await compare(
        [
          [etcd, 'gRPC'],
          [ours, 'gRPC'],
        ],
        [1, 16, 64, 256],
      )
    if (wants('library'))
      await compare(
        [
          [etcd, 'etcd3'],
          [ours, 'library'],
        ],
        [64, 256],
      )
    if (process.env.QUORATE_BENCH_PARTS?.includes('http2')) {
      const slower = await startContender('node:http2')
      started.push(slower)
      await compare(
        [
          [etcd, 'gRPC'],
          [slower, 'gRPC'],
        ],
        [64],
      )
    }
    if (wants('failover')) await compareFailover([etcd, ours])
  } finally {
    await Promise.all(started.map(({ processes }) => processes.stop()))
  }
}
