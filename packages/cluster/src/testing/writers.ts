import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from 'vitest'
import type { Client } from '../client/client.ts'
import { RefusedError, UnknownOutcomeError } from '../client/client-errors.ts'

/** Concurrent clients. Each writes its own keys in sequence, and records which were acknowledged. */
export class Writers {
  readonly acknowledged = new Map<string, string>()
  #stopping = false
  #done: Promise<void>[] = []

  start(client: Client, count: number, label: string): void {
    this.#stopping = false
    this.#done = Array.from({ length: count }, (_, writer) =>
      this.#write(client, `${label}/${writer}`),
    )
  }

  async #write(client: Client, prefix: string): Promise<void> {
    for (let i = 0; !this.#stopping; i += 1) {
      const key = `${prefix}/${i}`
      try {
        await client.put(key, `value of ${key}`)
        this.acknowledged.set(key, `value of ${key}`)
      } catch (error) {
        if (!(error instanceof UnknownOutcomeError || error instanceof RefusedError)) throw error
      }
    }
  }

  /** Waits until `count` more writes were acknowledged. */
  async more(count: number): Promise<void> {
    const goal = this.acknowledged.size + count
    while (this.acknowledged.size < goal) await sleep(5)
  }

  async stop(): Promise<void> {
    this.#stopping = true
    await Promise.all(this.#done)
  }

  async check(client: Client): Promise<void> {
    const { entries } = await client.list('')
    const stored = new Map(entries.map(({ key, value }) => [key, value]))
    for (const [key, value] of this.acknowledged) expect(stored.get(key), key).toBe(value)
  }
}
