import { Random } from '@quorate/primitives/random'
import type { TransactionEvent } from '../event-recorder.ts'
import type { TransactionModel } from '../report.ts'

/**
 * How the database runs transactions. The first three are correct implementations of their level, and the
 * others have a planted bug.
 */
export type Behaviour =
  | 'strict-serializable'
  | 'snapshot-isolation'
  | 'read-committed'
  /** Reads see the writes of transactions that have not committed. */
  | 'dirty-reads'
  /** Each micro-operation takes effect at once, without a lock. */
  | 'no-locks'
  /** Read-only transactions run on a replica that lags behind. */
  | 'stale-replica'
  /** The same, but the replica is never behind what the client has already seen. */
  | 'stale-replica-with-sessions'
  /** Write-only transactions are acknowledged first, and applied later in any order. */
  | 'early-acknowledgements'

export interface Simulation {
  readonly behaviour: Behaviour
  readonly model: TransactionModel
  readonly transactions: number
  readonly seed: number
  /** The share of transactions whose client never learns the outcome. */
  readonly timeoutProbability?: number
}

// The workload is Maelstrom's.
const clientCount = 10
const activeKeyCount = 10
const maxWritesPerKey = 16
const maxLength = 4
const maxLag = 30

type Operation = [f: string, key: number, value: number | number[] | null]

interface Client {
  process: number
  /** The time of its last transaction's commit or snapshot. */
  seen: number
  running?: Running | undefined
}

interface Running {
  readonly operations: Operation[]
  readonly snapshot: number
  next: number
  readonly writes: Operation[]
  outcome?: 'ok' | 'fail'
}

/** The history of ten clients, whose steps are interleaved at random. */
export function* simulatedHistory(simulation: Simulation): Generator<TransactionEvent> {
  const random = new Random(simulation.seed)
  const database = new Database(simulation, random)
  const draw = workload(simulation.model, random)
  const clients = Array.from(
    { length: clientCount },
    (_, process): Client => ({ process, seen: 0 }),
  )
  for (let invoked = 0, index = 0; index < simulation.transactions * 2; ) {
    const client = random.pick(clients)
    const { running, process } = client
    if (running === undefined) {
      if (invoked === simulation.transactions) continue
      invoked++
      const value = draw()
      client.running = { operations: [...value], snapshot: database.time, next: 0, writes: [] }
      yield { index: index++, type: 'invoke', process, f: 'txn', value }
    } else if (running.outcome === undefined) database.step(client, running)
    else {
      const isLost = random.bernoulli(simulation.timeoutProbability ?? 0)
      client.running = undefined
      if (isLost) client.process += clientCount
      const type = isLost ? 'info' : running.outcome
      yield { index: index++, type, process, f: 'txn', value: running.operations }
    }
  }
}

function workload(model: TransactionModel, random: Random): () => Operation[] {
  const active = Array.from({ length: activeKeyCount }, (_, key) => ({ key, writes: 0 }))
  const popularity = active.map(({ key }) => 1 << key)
  let nextKey = activeKeyCount
  const operation = (): Operation => {
    const slot = active[random.weighted(popularity)] as (typeof active)[number]
    if (random.bernoulli(0.5)) return ['r', slot.key, null]
    const write: Operation = [model === 'list-append' ? 'append' : 'w', slot.key, ++slot.writes]
    if (slot.writes === maxWritesPerKey) Object.assign(slot, { key: nextKey++, writes: 0 })
    return write
  }
  return () => Array.from({ length: 1 + random.below(maxLength) }, operation)
}

class Database {
  /** The number of commits so far. */
  time = 0
  private readonly simulation: Simulation
  private readonly random: Random
  private readonly versions = new Map<number, { value: number; time: number }[]>()
  private readonly locks = new Map<number, Running>()
  private readonly unapplied: Running[] = []

  constructor(simulation: Simulation, random: Random) {
    this.simulation = simulation
    this.random = random
  }

  step(client: Client, running: Running): void {
    const { behaviour } = this.simulation
    const isInterleaved = ['snapshot-isolation', 'read-committed', 'dirty-reads', 'no-locks']
    if (!isInterleaved.includes(behaviour)) this.runAtOnce(client, running)
    else if (running.next === running.operations.length) this.finish(running, 'ok')
    else if (!this.lock(running)) this.finish(running, 'fail')
    else {
      this.execute(running, behaviour === 'snapshot-isolation' ? running.snapshot : this.time)
      if (behaviour === 'no-locks') this.apply(running.writes.splice(0))
    }
  }

  private runAtOnce(client: Client, running: Running): void {
    const { behaviour } = this.simulation
    const reads = running.operations.filter(([f]) => f === 'r').length
    const isStale = behaviour.startsWith('stale-replica') && reads === running.operations.length
    const oldest = behaviour === 'stale-replica-with-sessions' ? client.seen : 0
    const time = isStale ? Math.max(oldest, this.time - this.random.below(maxLag)) : this.time
    while (running.next < running.operations.length) this.execute(running, time)
    if (behaviour === 'early-acknowledgements' && reads === 0) {
      running.outcome = 'ok'
      this.unapplied.push(running)
      if (this.unapplied.length > 3)
        this.apply(this.random.shuffle(this.unapplied).pop()?.writes ?? [])
    } else this.finish(running, 'ok')
    client.seen = isStale ? time : this.time
  }

  /** Locks the key of the next micro-operation if it is a write. Instead of waiting, it fails. */
  private lock(running: Running): boolean {
    const { behaviour } = this.simulation
    const [f, key] = running.operations[running.next] as Operation
    if (f === 'r' || behaviour === 'no-locks') return true
    if ((this.locks.get(key) ?? running) !== running) return false
    const changedAt = this.versions.get(key)?.at(-1)?.time ?? 0
    if (behaviour === 'snapshot-isolation' && changedAt > running.snapshot) return false
    this.locks.set(key, running)
    return true
  }

  private execute(running: Running, time: number): void {
    const index = running.next++
    const operation = running.operations[index] as Operation
    const [f, key] = operation
    if (f !== 'r') {
      running.writes.push(operation)
      return
    }
    const writer = this.simulation.behaviour === 'dirty-reads' ? this.locks.get(key) : running
    const values = [
      ...(this.versions.get(key) ?? [])
        .filter((version) => version.time <= time)
        .map(({ value }) => value),
      ...(writer?.writes ?? [])
        .filter((write) => write[1] === key)
        .map((write) => write[2] as number),
    ]
    const isList = this.simulation.model === 'list-append'
    running.operations[index] = ['r', key, isList ? values : (values.at(-1) ?? null)]
  }

  private finish(running: Running, outcome: 'ok' | 'fail'): void {
    running.outcome = outcome
    for (const [, key] of running.writes) this.locks.delete(key)
    if (outcome === 'ok') this.apply(running.writes)
  }

  private apply(writes: readonly Operation[]): void {
    this.time++
    for (const [, key, value] of writes) {
      const versions = this.versions.get(key) ?? []
      versions.push({ value: value as number, time: this.time })
      this.versions.set(key, versions)
    }
  }
}
