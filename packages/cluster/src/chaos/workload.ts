import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Random } from '@quorate/protocol-api'
import { type Client, RefusedError, UnknownOutcomeError } from '../index.ts'

/** The outcomes of the requests of a group of clients. */
export interface RequestCounts {
  done: number
  refused: number
  unknown: number
}

/** The behaviour of a client. */
export interface ClientProfile {
  readonly readShare: number
  readonly maxThinkMs: number
}

export const clientProfiles = {
  busy: { readShare: 0.3, maxThinkMs: 40 },
  occasional: { readShare: 0.3, maxThinkMs: 200 },
  // A client that waits for a write sees no stale value meanwhile.
  reading: { readShare: 1, maxThinkMs: 40 },
} satisfies Record<string, ClientProfile>

const keys = ['a', 'b', 'c']
/** Jepsen's completion types. */
const eventTypes = { done: 'ok', refused: 'fail', unknown: 'info' } as const

/** The clients' operations, recorded as a history that `quorate linearizable` reads. */
export class Workload {
  /** Keys that were written once and acknowledged. Each holds its own name. */
  readonly acknowledged: string[] = []
  readonly #historyFile: number
  readonly #startedMs = performance.now()
  #values = 0
  #processes = 0
  #isOver = false

  constructor(historyFile: number) {
    this.#historyFile = historyFile
  }

  get isOver(): boolean {
    return this.#isOver
  }

  /** Lets each client finish the request that it is in. */
  end(): void {
    this.#isOver = true
  }

  recordFault(kind: string, text: string): void {
    this.#record({ process: 'nemesis', type: 'info', f: kind, value: text })
  }

  /**
   * Reads, writes and swaps a few shared keys. No value is written twice, so each read identifies the
   * write that it saw.
   */
  async contend(
    client: Client,
    random: Random,
    { readShare, maxThinkMs }: ClientProfile,
    counts: RequestCounts,
  ): Promise<void> {
    const process = this.#processes++
    while (!this.#isOver) {
      const key = random.pick(keys)
      const value = String(++this.#values)
      const perform = (f: string, value: unknown, request: () => Promise<object>) =>
        this.#perform({ process, f, key, value }, request, counts)
      let found: string | undefined
      const read = async () => {
        found = await client.get(key)
        return { value: found ?? null }
      }
      const swap = async () =>
        (await client.compareAndSet(key, found, value)) ? {} : { type: 'fail' }
      if (random.bernoulli(readShare)) await perform('read', null, read)
      else if (random.bernoulli(0.5))
        await perform('write', value, () => client.put(key, value).then(() => ({})))
      else {
        await perform('read', null, read)
        await perform('cas', [found ?? null, value], swap)
      }
      await sleep(random.below(maxThinkMs))
    }
  }

  /** Writes new keys. The loss of a write to a shared key goes unnoticed once the next write overwrites it. */
  async accumulate(client: Client, random: Random, counts: RequestCounts): Promise<void> {
    while (!this.#isOver) {
      const key = `kept/${++this.#values}`
      const outcome = await client.put(key, key).then(() => 'done' as const, outcomeOf)
      counts[outcome] += 1
      if (outcome === 'done') this.acknowledged.push(key)
      await sleep(random.below(clientProfiles.busy.maxThinkMs))
    }
  }

  /** The acknowledged keys that a client does not find. */
  async missingAt(client: Client): Promise<string[]> {
    const missing: string[] = []
    const unread = this.acknowledged.values()
    const readOn = async () => {
      for (const key of unread) if ((await client.get(key)) !== key) missing.push(key)
    }
    await Promise.all(Array.from({ length: 64 }, readOn))
    return missing
  }

  async #perform(
    operation: object,
    request: () => Promise<object>,
    counts: RequestCounts,
  ): Promise<void> {
    this.#record({ ...operation, type: 'invoke' })
    const { outcome, ...result } = await request().then(
      (result) => ({ ...result, outcome: 'done' as const }),
      (error: Error) => ({ error: error.name, outcome: outcomeOf(error) }),
    )
    counts[outcome] += 1
    this.#record({ ...operation, type: eventTypes[outcome], ...result })
  }

  #record(event: object): void {
    const time = Math.round((performance.now() - this.#startedMs) * 1_000)
    writeFileSync(this.#historyFile, `${JSON.stringify({ ...event, time })}\n`)
  }
}

/** @throws the error again, unless it is one that faults explain */
export function outcomeOf(error: unknown): 'refused' | 'unknown' {
  if (error instanceof RefusedError) return 'refused'
  if (error instanceof UnknownOutcomeError) return 'unknown'
  throw error
}
