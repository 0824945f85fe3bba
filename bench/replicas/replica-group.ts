import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { maxOf } from '@quorate/protocol-api'
import { freePorts } from '../../packages/operating-system/src/free-ports.ts'
import { processorMicrosOf } from '../service/process-time.ts'
import type { Answers, Request } from './requests.ts'

interface ReplicaProcess {
  readonly child: ChildProcessByStdio<Writable, Readable, null>
  readonly lines: AsyncIterator<string>
  readonly exit: Promise<unknown>
}

export const replicas = [0, 1, 2]
const jobsPerFill = 10_000

/** Three processes of one program, each with a replica of the job queue. */
export class ReplicaGroup {
  readonly name: string
  readonly #command: readonly string[]
  readonly #members: string
  readonly #directory = mkdtempSync(join(tmpdir(), 'quorate-replicas-'))
  readonly #processes: ReplicaProcess[] = []

  static async start(name: string, command: readonly string[]): Promise<ReplicaGroup> {
    const ports = await freePorts(replicas.length)
    const group = new ReplicaGroup(name, command, ports.map((port) => `127.0.0.1:${port}`).join())
    for (const replica of replicas) group.startReplica(replica)
    return group
  }

  private constructor(name: string, command: readonly string[], members: string) {
    this.name = name
    this.#command = command
    this.#members = members
  }

  /** The processor time of all three processes so far. */
  get processorMicros(): number {
    return processorMicrosOf(this.#processes.map(({ child }) => child.pid as number))
  }

  startReplica(replica: number, ...flags: string[]): void {
    const directory = join(this.#directory, String(replica))
    mkdirSync(directory, { recursive: true })
    const [program, ...words] = [
      ...this.#command,
      ...flags,
      this.#members,
      String(replica),
      directory,
    ]
    const child = spawn(program as string, words, { stdio: ['pipe', 'pipe', 'inherit'] })
    // `ask` reports a process that has ended.
    child.stdin.on('error', () => {})
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
    this.#processes[replica] = { child, lines, exit: once(child, 'exit') }
  }

  async ask<Kind extends Request['kind']>(
    replica: number,
    request: Request & { readonly kind: Kind },
  ): Promise<Answers[Kind]> {
    const { child, lines } = this.#processes[replica] as ReplicaProcess
    child.stdin.write(`${JSON.stringify(request)}\n`)
    const { done, value } = await lines.next()
    if (done) throw new Error(`replica ${replica} of ${this.name} has ended`)
    return JSON.parse(value)
  }

  askAll<Kind extends Request['kind']>(
    request: Request & { readonly kind: Kind },
  ): Promise<Answers[Kind][]> {
    return Promise.all(replicas.map((replica) => this.ask<Kind>(replica, request)))
  }

  /** Adds the jobs with several commands, since one would block the event loop for long. */
  async fill(replica: number, jobs: number, payloadBytes: number): Promise<void> {
    for (let left = jobs; left > 0; left -= jobsPerFill)
      await this.ask(replica, { kind: 'fill', jobs: Math.min(left, jobsPerFill), payloadBytes })
  }

  async highestTerm(): Promise<number> {
    return maxOf((await this.askAll({ kind: 'status' })).map(({ term }) => term))
  }

  /** Waits until there is one. */
  async leader(): Promise<number> {
    for (; ; await sleep(100)) {
      for (const replica of replicas)
        if ((await this.ask(replica, { kind: 'status' })).isLeader) return replica
    }
  }

  async kill(replica: number): Promise<void> {
    const { child, exit } = this.#processes[replica] as ReplicaProcess
    child.kill('SIGKILL')
    await exit
  }

  async stop(): Promise<void> {
    await Promise.all(replicas.map((replica) => this.kill(replica)))
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
