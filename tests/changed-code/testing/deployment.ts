import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import type { Case } from './cases.ts'
import { Ledger } from './ledger.ts'
import { type CommandName, sourceOf } from './releases.ts'
import { ReplicaProcess } from './replica-process.ts'

export interface Site {
  /** The URL of a build's `quorate/cluster`. */
  readonly library: string
  readonly folder: string
  readonly members: readonly string[]
  /** How long to wait for any one condition. */
  readonly timeoutMs: number
}

export const everyReplica = [0, 1, 2]
/** A replica that has complained may still recover by itself, for example with a peer's state. */
const recoveryMs = 2_000

/** Three processes, and the operator's means to replace them and to watch them. */
export class Deployment {
  readonly ledger = new Ledger()
  readonly lines: string[] = []
  readonly replicas: ReplicaProcess[] = []
  readonly #plan: Case
  readonly #site: Site
  readonly #beganMs = performance.now()
  #commands: readonly CommandName[] = []
  #startCount = 0

  constructor(plan: Case, site: Site) {
    this.#plan = plan
    this.#site = site
    writeFileSync(join(site.folder, 'old.mjs'), sourceOf())
    writeFileSync(join(site.folder, 'new.mjs'), sourceOf(plan.edit))
  }

  readonly log = (line: string): void => {
    this.lines.push(`${((performance.now() - this.#beganMs) / 1_000).toFixed(2)} s  ${line}`)
  }

  start(indexes: readonly number[], release: 'old' | 'new'): ReplicaProcess[] {
    const { library, folder, members } = this.#site
    const tuning = this.#plan.hasSnapshots ? { parameters: { snapshotEntries: 40 } } : {}
    return indexes.map((self) => {
      const name = `replica ${self} (${release} code, process ${++this.#startCount})`
      this.log(`start ${name}`)
      const setup = {
        library,
        release: pathToFileURL(join(folder, `${release}.mjs`)).href,
        serial: this.#startCount,
        commands: this.#commands,
        options: { members, self, directory: join(folder, `data-${self}`), ...tuning },
      }
      this.replicas[self] = new ReplicaProcess(name, setup, this.ledger, this.log)
      return this.replicas[self]
    })
  }

  async stop(indexes: readonly number[], how: Case['stop']): Promise<void> {
    this.log(`${how} ${indexes.join(', ')}`)
    const stopping = this.replicas.filter((_, index) => indexes.includes(index))
    for (const replica of stopping) replica.stop(how)
    await this.until('the replicas to stop', () => stopping.every(({ hasExited }) => hasExited))
  }

  /** Every process calls these commands in turn, including the processes that start later. */
  load(commands: readonly CommandName[]): void {
    this.#commands = commands
    for (const replica of this.replicas) replica.load(commands)
  }

  async idleSecond(): Promise<void> {
    this.#commands = []
    await Promise.all(this.replicas.map((replica) => replica.ask('pause')))
    await Promise.all(this.replicas.map((replica) => replica.ask('idleSecond')))
  }

  async until(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const deadlineMs = performance.now() + this.#site.timeoutMs
    while (!(await isDone())) {
      if (performance.now() > deadlineMs) throw new Error(`timed out waiting for ${what}`)
      await sleep(20)
    }
  }

  /**
   * Waits until each of the replicas is ready and has acknowledged some more calls.
   * @param isRefusal says which complaints excuse a replica; by default, none does
   * @returns false if the replicas have refused instead
   */
  async serves(
    replicas: readonly ReplicaProcess[],
    calls: number,
    isRefusal = (_complaint: string) => false,
  ): Promise<boolean> {
    const goals = new Map(replicas.map((each) => [each, each.acknowledgedCalls + calls]))
    const lagging = () =>
      replicas.filter((each) => !each.isServing || each.acknowledgedCalls < (goals.get(each) ?? 0))
    let refusedAtMs = Number.POSITIVE_INFINITY
    await this.until(`${replicas.map(({ name }) => name).join(', ')} to serve`, () => {
      const hasRefusal = this.replicas.some(({ complaints }) => [...complaints].some(isRefusal))
      if (hasRefusal) refusedAtMs = Math.min(refusedAtMs, performance.now())
      const exited = replicas.find(({ hasExited }) => hasExited)
      if (exited && !hasRefusal)
        throw new Error(`${exited.name} has exited: ${[...exited.complaints].at(-1)}`)
      return lagging().length === 0 || performance.now() > refusedAtMs + recoveryMs
    })
    return lagging().length === 0
  }

  /** Checks that every replica serves, and has every acknowledged call. The ledger compares the values. */
  async audit(): Promise<void> {
    await this.serves(this.replicas, 5)
    for (const replica of this.replicas) {
      const expected = this.ledger.lastingIds()
      const found = new Set(await replica.ask('read'))
      const lost = expected.find((id) => !found.has(id))
      if (lost) throw new Error(`${replica.name} has lost ${lost}`)
    }
  }
}
