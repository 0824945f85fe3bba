import type { TestContext } from 'vitest'
import type { CandidateCommands } from './candidate.ts'
import { EtcdServer } from './etcd-server.ts'
import { until } from './until.ts'
import { WorkerProcess } from './worker-process.ts'

export type Candidate = WorkerProcess<CandidateCommands>

/** The prefix of the campaigns' keys. */
export const keyPrefix = 'election/job/'

/** Part of the message of a failure that says nothing about etcd3, since the test could not inject its fault in time. */
export const stallHint = 'the machine may have stalled for a whole TTL'

const earlyExpiryError = () =>
  new Error(`a campaign ended before the test injected its fault: ${stallHint}`)

/** An election of etcd3 on a real etcd. */
export class Election {
  readonly etcd: EtcdServer
  readonly #context: TestContext
  #waitingCount = 0

  static async start(context: TestContext): Promise<Election> {
    return new Election(context, await EtcdServer.start(context))
  }

  private constructor(context: TestContext, etcd: EtcdServer) {
    this.#context = context
    this.etcd = etcd
  }

  candidate(name: string, { port = this.etcd.port, version = '1.1.2' } = {}): Promise<Candidate> {
    return WorkerProcess.start(this.#context, 'candidate.ts', name, port, version)
  }

  /** The campaigns that have a key. The first is the rightful leader. */
  queue(): Promise<string[]> {
    return this.etcd.values(keyPrefix)
  }

  /** Starts a campaign in an empty election, and waits until it is elected. */
  async lead(candidate: Candidate, ttlSeconds: number): Promise<void> {
    const eventCount = async () => (await candidate.call('state')).events.length
    const countBefore = await eventCount()
    await candidate.call('campaign', ttlSeconds)
    await until(this.#context, async () => (await eventCount()) > countBefore)
    if (!(await candidate.call('state')).isWorking) throw earlyExpiryError()
  }

  /** Starts a candidate's first campaign, and waits until it watches the key of its predecessor. */
  async enqueue(candidate: Candidate, ttlSeconds: number): Promise<void> {
    const waitingCount = ++this.#waitingCount
    await candidate.call('campaign', ttlSeconds)
    await until(this.#context, async () => {
      if ((await candidate.call('state')).events.length > 0) throw earlyExpiryError()
      return (await this.etcd.watcherCount()) === waitingCount
    })
    if ((await this.queue()).length !== waitingCount + 1) throw earlyExpiryError()
  }

  untilEvent(candidate: Candidate, event: string): Promise<void> {
    return until(this.#context, async () => (await candidate.call('state')).events.includes(event))
  }

  untilQueueIs(...campaigns: string[]): Promise<void> {
    return until(this.#context, async () => (await this.queue()).join() === campaigns.join())
  }

  untilWatcherCountIs(count: number): Promise<void> {
    return until(this.#context, async () => (await this.etcd.watcherCount()) === count)
  }

  untilReachesEtcd(candidate: Candidate): Promise<void> {
    return until(this.#context, () => candidate.call('reachesEtcd'))
  }
}
