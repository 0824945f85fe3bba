import { setTimeout as delay } from 'node:timers/promises'
import { Job } from '@quorate/jobs/job'
import { RedisServer } from '@quorate/jobs/testing/redis-server'
import { BullmqEngine } from '@quorate/simulator/sweep/bullmq/bullmq-engine'
import { runSweep } from '@quorate/simulator/sweep/run-sweep'
import { SweepResults } from '@quorate/simulator/sweep/sweep-results'
import { SweepPlan, type SweepReport } from '@quorate/simulator/sweep-rows'
import type { Build } from '@quorate/user-code/program'
import { Redis } from 'ioredis'
import type { TestContext } from 'vitest'
import { QueueConsumer } from '../queue-consumer.ts'

/** A small sweep on a Redis server of its own. Its commands and workers end with the test. */
export class SweepOverRedis {
  static readonly build: Build = { id: '1.0.0+new', files: [] }
  readonly plan = new SweepPlan({ scenario: { protocol: 'paxos' }, vary: {}, seeds: '1-3' })
  readonly client: Redis
  /** The URL that commands and workers use. */
  url: string
  /** The notices of the commands. */
  readonly notices: string[] = []
  readonly #end = new AbortController()
  readonly #running: Promise<unknown>[] = []

  private constructor(url: string) {
    this.url = url
    this.client = new Redis(url, { maxRetriesPerRequest: null })
  }

  static async started(
    { onTestFinished }: TestContext,
    options?: readonly string[],
  ): Promise<SweepOverRedis> {
    const server = await RedisServer.begun(undefined, options)
    const setup = new SweepOverRedis(server.url)
    onTestFinished(async () => {
      setup.#end.abort()
      await Promise.allSettled(setup.#running)
      setup.client.disconnect()
      await server.stop()
    })
    return setup
  }

  sweep(build = SweepOverRedis.build): Promise<SweepReport> {
    const run = async () => {
      const job = new Job({ signal: this.#end.signal, onNotice: (text) => this.notices.push(text) })
      const results = new SweepResults(this.plan)
      const engine = await BullmqEngine.connected(this.url, this.plan, build, job)
      await runSweep(this.plan, results, engine, job)
      return results.report()
    }
    return this.#track(run())
  }

  work(build = SweepOverRedis.build, only?: string): Promise<void> {
    const worker = QueueConsumer.connected(this.url, build, 1, () => {}, only)
    return this.#track(worker.then((connected) => connected.serve(this.#end.signal)))
  }

  /** Waits until a key with this pattern exists, and returns it. */
  async key(pattern: string): Promise<string> {
    while (true) {
      const [key] = await this.client.keys(pattern)
      if (key !== undefined) return key
      await delay(10)
    }
  }

  /** Waits for a notice of a command that contains this text, and returns it. */
  async notice(text: string): Promise<string> {
    while (true) {
      const notice = this.notices.find((one) => one.includes(text))
      if (notice !== undefined) return notice
      await delay(10)
    }
  }

  #track<T>(running: Promise<T>): Promise<T> {
    this.#running.push(running.catch(() => {}))
    return running
  }
}
