/** A Raft node that measures itself. It takes a node's flags, and commands from its parent. */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { getHeapStatistics } from 'node:v8'
import { parseNodeOptions } from '@quorate/cluster/config/node-options'
import { ClusterNode } from '@quorate/cluster/node/cluster-node'
import type { Outcome } from '@quorate/protocol-api'
import { calls, EtcdStore, encodeCall, putRequest } from '@quorate/state-machines/etcd'

/** Put keys, or wait for them, until the store has this many. */
export interface Command {
  readonly kind: 'put' | 'await'
  readonly keys: number
}

/** The resources that the node used since its last report. */
export interface Report {
  readonly processorMs: number
  readonly writtenBytes: number
  /** The longest turn of the event loop, in the processor time of its thread and in wall-clock time. */
  readonly stallMs: number
  readonly stallWallMs: number
  /** The longest turn in which V8 collected garbage. `stallMs` leaves these turns out, `stallWallMs` does not. */
  readonly collectionMs: number
  readonly peakBytes: number
}

const writers = 256
const value = 'v'.repeat(100)
const store = new EtcdStore()
const { host } = await ClusterNode.start(
  { ...parseNodeOptions(process.argv.slice(2)), application: store },
  {
    failed(error) {
      throw error
    },
  },
)

const msOf = ({ user, system }: NodeJS.CpuUsage) => (user + system) / 1000
const clocks = () => ({
  threadMs: msOf(process.threadCpuUsage()),
  wallMs: performance.now(),
  heapBytes: getHeapStatistics().used_heap_size,
})
let turn = clocks()
let stalls = { stallMs: 0, collectionMs: 0, stallWallMs: 0 }
setInterval(() => {
  const now = clocks()
  const kind = now.heapBytes < turn.heapBytes ? 'collectionMs' : 'stallMs'
  stalls[kind] = Math.max(stalls[kind], now.threadMs - turn.threadMs)
  stalls.stallWallMs = Math.max(stalls.stallWallMs, now.wallMs - turn.wallMs)
  turn = now
}, 2)

let begun = 0
let lastClient = 0

async function putUntil(keys: number): Promise<void> {
  lastClient += 1
  const client = lastClient
  for (let sequence = 1; begun < keys; sequence += 1) {
    begun += 1
    // Scattered, as real keys are: sorted ones would be cheaper.
    const key = `/keys/${Math.imul(begun, 0x9e3779b1) >>> 0}`
    const body = encodeCall({ call: calls.put, request: putRequest.encode({ key, value }) })
    const put = () =>
      new Promise<Outcome>((answer) =>
        host.propose({ kind: 'write', body }, { client, sequence }, answer),
      )
    while ((await put()).kind !== 'done') await sleep(100)
  }
}

let reported = { processorMs: 0, writtenBytes: 0 }

async function execute({ kind, keys }: Command): Promise<void> {
  if (kind === 'put') await Promise.all(Array.from({ length: writers }, () => putUntil(keys)))
  do await sleep(10)
  while (store.revision <= keys)
  const processorMs = msOf(process.cpuUsage())
  const writtenBytes = Number(/wchar: (\d+)/.exec(readFileSync('/proc/self/io', 'utf8'))?.[1])
  process.send?.({
    processorMs: processorMs - reported.processorMs,
    writtenBytes: writtenBytes - reported.writtenBytes,
    peakBytes: process.resourceUsage().maxRSS * 1024,
    ...stalls,
  } satisfies Report)
  reported = { processorMs, writtenBytes }
  stalls = { stallMs: 0, collectionMs: 0, stallWallMs: 0 }
}

process.on('message', (command: Command) => void execute(command))
process.on('disconnect', () => process.exit())
process.send?.('ready')
