import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import type { ReplicaStatus } from '@quorate/cluster'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { installBundle } from '../testing/install-bundle.ts'

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url))
const patiently = { timeout: 60_000, interval: 100 }

function folderWithExample(): string {
  const folder = temporaryFolder()
  cpSync(pathOf('../../../../examples/job-queue'), folder, { recursive: true })
  installBundle(folder)
  return folder
}

type Job = { readonly id: number; readonly payload: string }
type Jobs = {
  readonly waiting: Job[]
  readonly running: Job[]
  readonly failed?: Job[]
  readonly done: number
}

/** Instances of the example, by number. Each number has its own ports and directory. */
class Instances {
  readonly running = new Map<number, ChildProcess>()
  stderr = ''
  readonly #folder = folderWithExample()
  readonly #ports: readonly number[]

  constructor(ports: readonly number[]) {
    this.#ports = ports
    onTestFinished(
      async () =>
        void (await Promise.all([...this.running.keys()].map((n) => this.stop(n, 'SIGKILL')))),
    )
  }

  readonly address = (n: number) => `127.0.0.1:${this.#ports[2 * n]}`

  async start(
    n: number,
    members: readonly number[],
    release: number,
    ...flags: string[]
  ): Promise<void> {
    const own = [
      '--self',
      this.address(n),
      '--http',
      `${this.#ports[2 * n + 1]}`,
      '--data',
      `data-${n}`,
    ]
    const shared = ['--members', members.map(this.address).join(), '--release', `${release}`]
    const child = spawn(process.execPath, ['server.ts', ...own, ...shared, ...flags], {
      cwd: this.#folder,
    })
    child.stderr.on('data', (text) => (this.stderr += text))
    this.running.set(n, child)
    await expect.poll(async () => (await this.ask(n, 'GET /jobs')).status, patiently).toBe(200)
  }

  async stop(n: number, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const child = this.running.get(n) as ChildProcess
    this.running.delete(n)
    expect(child.exitCode, this.stderr).toBeNull()
    child.kill(signal)
    const [code] = await once(child, 'exit')
    expect(code, this.stderr).toBe(signal === 'SIGTERM' ? 0 : null)
  }

  /** The status is 0 if the connection fails. */
  async ask<T>(n: number, route: string, body?: string): Promise<{ status: number; body: T }> {
    const [method = '', path] = route.split(' ')
    try {
      const response = await fetch(`http://127.0.0.1:${this.#ports[2 * n + 1]}${path}`, {
        method,
        body: body ?? null,
      })
      return { status: response.status, body: (await response.json()) as T }
    } catch {
      return { status: 0, body: undefined as T }
    }
  }

  async status(n: number): Promise<ReplicaStatus> {
    return (await this.ask<ReplicaStatus>(n, 'GET /admin/status')).body
  }
}

/** Clients that add jobs, and take and finish every other one, through whichever instances run. */
class Load {
  /** The payloads of acknowledged jobs, by id. */
  readonly added = new Map<number, string>()
  /** The jobs that a client has begun to finish. */
  readonly taken = new Map<number, string>()
  readonly finished: number[] = []
  #isStopped = false
  readonly #clients: Promise<void>[]

  constructor(instances: Instances) {
    this.#clients = [0, 1, 2, 3].map((client) => this.#work(instances, client))
    onTestFinished(() => this.stop())
  }

  async #work(instances: Instances, client: number): Promise<void> {
    for (let turn = 0; !this.#isStopped; turn += 1) {
      await sleep(20)
      const n = [...instances.running.keys()][(turn + client) % instances.running.size] ?? 0
      const payload = `${client}.${turn}`
      const added = await instances.ask<number>(n, 'POST /add', payload)
      if (added.status !== 200) continue
      expect(this.added.has(added.body)).toBe(false)
      this.added.set(added.body, payload)
      if (turn % 2 === 0) continue
      const { status, body: job } = await instances.ask<Job | null>(n, 'POST /take')
      if (status !== 200 || job === null) continue
      this.taken.set(job.id, job.payload)
      if ((await instances.ask(n, 'POST /finish', `${job.id}`)).status === 200)
        this.finished.push(job.id)
    }
  }

  async progresses(): Promise<void> {
    await expect.poll(() => this.added.size, patiently).toBeGreaterThan(this.added.size + 20)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#clients)
  }

  check({ waiting, running, failed = [], done }: Jobs): void {
    const left = new Map(
      [...waiting, ...running, ...failed].map(({ id, payload }) => [id, payload]),
    )
    const known = new Map([...this.taken, ...left])
    expect(
      [...this.added].filter(([id, payload]) => known.get(id) !== payload),
      'lost',
    ).toEqual([])
    expect(new Set(known.values()).size, 'added twice').toBe(known.size)
    expect(new Set(this.finished).size, 'finished twice').toBe(this.finished.length)
    expect(
      this.finished.filter((id) => left.has(id)),
      'finished, but still there',
    ).toEqual([])
    expect(left.size + done).toBe(known.size)
  }
}

const first = [0, 1, 2]

async function killLeader(instances: Instances, load: Load): Promise<void> {
  const roles = await Promise.all(first.map(async (n) => (await instances.status(n)).role))
  const leader = Math.max(0, roles.indexOf('leader'))
  await instances.stop(leader, 'SIGKILL')
  await load.progresses()
  await instances.start(leader, first, 1)
}

async function deploy(instances: Instances, load: Load, n: number, release: number): Promise<void> {
  await instances.stop(n)
  await instances.start(n, first, release)
  await load.progresses()
}

async function replaceAll(instances: Instances, load: Load): Promise<void> {
  for (const old of first) {
    const members = [old + 1, old + 2, old + 3]
    const voters = async () =>
      (await instances.status(old + 1)).voters.map(({ address }) => address)
    await instances.stop(old)
    await instances.ask(old + 1, 'POST /admin/remove', instances.address(old))
    await instances.start(old + 3, members, 2, '--join')
    await expect.poll(voters, patiently).toEqual(members.map(instances.address))
    await load.progresses()
  }
}

test('the job queue loses no job through a crash, a canary, an upgrade, new machines and a restore', {
  tags: 'long',
}, async () => {
  const instances = new Instances(await freePorts(18))
  await Promise.all(first.map((n) => instances.start(n, first, 1)))
  const load = new Load(instances)
  await load.progresses()
  await killLeader(instances, load)

  await deploy(instances, load, 0, 2)
  expect(await instances.ask(0, 'POST /retry')).toMatchObject({
    status: 503,
    body: { error: expect.stringContaining('lack version 2 of the machine') },
  })
  await deploy(instances, load, 0, 1)

  for (const n of first) await deploy(instances, load, n, 2)
  await expect.poll(async () => (await instances.status(1)).machine?.version, patiently).toBe(2)
  expect(await instances.ask(1, 'POST /retry')).toEqual({ status: 200, body: 0 })

  await replaceAll(instances, load)
  await load.stop()
  expect((await instances.ask(3, 'POST /admin/backup')).status).toBe(200)
  for (const n of [3, 4, 5]) await instances.stop(n)
  await instances.start(6, [6, 7, 8], 2, '--join', '--restore', 'data-3.backup')
  for (const n of [7, 8]) await instances.start(n, [6, 7, 8], 2, '--join')

  load.check((await instances.ask<Jobs>(8, 'GET /jobs')).body)
  expect(load.finished.length).toBeGreaterThan(50)
  for (const n of [6, 7, 8])
    await expect
      .poll(async () => (await instances.status(n)).machine?.agreement, patiently)
      .toBe('agreed')
  expect(instances.stderr).not.toMatch(/differ/)
})

test("the example's own test passes", async () => {
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--test-reporter=tap', 'queue.test.ts'],
    {
      cwd: folderWithExample(),
    },
  )
  expect(stdout).toContain('# pass 1')
})
