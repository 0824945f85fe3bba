import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '@quorate/cluster/runtime/free-ports'
import type { Build } from './builds.ts'
import { MemberProcess } from './member-process.ts'
import type { Flags, Host, ListedMember, Subject } from './subject.ts'
import { Writes } from './writes.ts'

/** A member as its operator knows it. */
export interface Member {
  readonly directory: string
  /** The flags of each start with this directory, of which the last are the current ones. */
  readonly history: Flags[]
  flags: Flags
  process: MemberProcess
  /** The member id, once the member has served. */
  id?: string
}

/** The flags of each start since the member last moved, oldest first. */
export function flagsOnCurrentHost({ history, flags }: Member): Flags[] {
  return history.slice(history.findLastIndex(({ host }) => host !== flags.host) + 1)
}

/** The cluster has broken a promise of the manual. */
export class Violation extends Error {
  override readonly name = 'Violation'
}

const pollMs = 100
const writeIntervalMs = 150

/** The processes of one cluster, the writes to it, and the conditions for which its operator waits. */
export class Deployment {
  /** The current members, in the order of the operator's list. */
  members: Member[] = []
  readonly writes = new Writes()
  readonly processes: MemberProcess[] = []
  /** What the operator has done, for the report of a failure. */
  readonly journal: string[] = []
  readonly subject: Subject
  /** The build that a member runs from its next start. */
  build: Build
  readonly #folder: string
  readonly #timeoutMs: number
  readonly #hosts: Host[] = []
  readonly #beganMs = performance.now()
  readonly #writer = setInterval(() => this.#writeInBackground(), writeIntervalMs)
  readonly #pendingWrites = new Map<MemberProcess, Promise<unknown>>()
  #isWriting = true
  #paths = 0
  #turn = 0
  #isClosed = false

  /** @param timeoutMs how long the operator waits for any one condition */
  constructor(subject: Subject, build: Build, folder: string, timeoutMs: number) {
    this.subject = subject
    this.build = build
    this.#folder = folder
    this.#timeoutMs = timeoutMs
  }

  get addresses(): string[] {
    return this.members.map(({ flags }) => flags.host.address)
  }

  /** The hosts on which a member once ran, and none runs now. */
  get vacatedHosts(): Host[] {
    return this.#hosts.filter(({ address }) => !this.addresses.includes(address))
  }

  async newHost(): Promise<Host> {
    const [port, clientPort = 0] = await freePorts(2)
    const host = { address: `127.0.0.1:${port}`, clientPort }
    this.#hosts.push(host)
    return host
  }

  newPath(kind: 'data' | 'backup' = 'data'): string {
    return join(this.#folder, `${kind}-${this.#paths++}`)
  }

  note(text: string): void {
    this.journal.push(`${((performance.now() - this.#beganMs) / 1_000).toFixed(1)} s: ${text}`)
  }

  /** Starts a member on a directory that has not run before. The caller adds it to `members`. */
  startNew(flags: Flags, directory = this.newPath()): Member {
    return { directory, history: [flags], flags, process: this.#spawn(flags, directory) }
  }

  startAgain(member: Member, flags = member.flags): void {
    member.history.push(flags)
    member.flags = flags
    member.process = this.#spawn(flags, member.directory)
  }

  async stop({ process }: Member, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.note(`${signal} to ${process.name}`)
    const stopped = process.stop(signal)
    await this.until(`${process.name} exits on ${signal}`, () => stopped)
  }

  /** Repeats `attempt` until it succeeds. @throws Violation at the timeout, or if a member exits meanwhile */
  async until<Result>(goal: string, attempt: () => Promise<Result>): Promise<Result> {
    const deadlineMs = performance.now() + this.#timeoutMs
    let reason = 'no answer'
    while (performance.now() < deadlineMs && !this.#isClosed) {
      this.#checkExits()
      try {
        return await withDeadline(attempt(), deadlineMs)
      } catch (error) {
        if (error instanceof Violation) throw error
        if (performance.now() < deadlineMs) reason = (error as Error).message
      }
      await sleep(pollMs)
    }
    throw new Violation(`timed out waiting until ${goal}: ${reason}`)
  }

  /** Tries a write and a read through this member alone. @throws Violation if the read is wrong */
  async serve(member: Member): Promise<void> {
    const { calls, name } = member.process
    await this.writes.send(calls.write)
    const fault = await this.writes.check(calls.read)
    if (fault !== undefined) throw new Violation(`${name} ${fault}`)
    member.id = await calls.id()
  }

  async untilServing(members: readonly Member[] = this.members): Promise<void> {
    await Promise.all(
      members.map((member) =>
        this.until(`${member.process.name} serves`, () => this.serve(member)),
      ),
    )
  }

  /** Waits until each member serves, and lists exactly the running members, all as voters. */
  async untilHealthy(): Promise<void> {
    await this.untilServing()
    await this.until('the voters are the running members', () =>
      this.#compareLists(
        ({ id, isLearner }) => (isLearner ? `${id} (learner)` : id),
        ({ id }) => String(id),
      ),
    )
  }

  /** @throws unless each member lists every member at the address at which it runs */
  compareAddresses(): Promise<void> {
    return this.#compareLists(
      ({ id, address }) => `${id} at ${address}`,
      ({ id, flags }) => `${id} at ${flags.host.address}`,
    )
  }

  /** Runs `action` while no write is under way in the background. */
  async withoutWrites(action: () => Promise<void>): Promise<void> {
    this.#isWriting = false
    await this.until('all writes are answered', () => Promise.all(this.#pendingWrites.values()))
    await action()
    this.#isWriting = true
  }

  async close(): Promise<void> {
    this.#isClosed = true
    clearInterval(this.#writer)
    await Promise.all(this.processes.map((process) => process.stop('SIGKILL')))
  }

  async #compareLists(
    listed: (member: ListedMember) => string,
    known: (member: Member) => string,
  ): Promise<void> {
    const expected = this.members.map(known).sort().join(', ')
    for (const { process } of this.members) {
      const found = (await process.calls.members()).map(listed).sort().join(', ')
      if (found !== expected)
        throw new Error(`${process.name} lists ${found}, but the members are ${expected}`)
    }
  }

  #spawn(flags: Flags, directory: string): MemberProcess {
    if (this.#isClosed) throw new Error('the sequence has ended')
    const started = this.subject.start(this.build, flags, directory)
    const process = new MemberProcess(
      `process ${this.processes.length} (${basename(directory)})`,
      started,
    )
    this.processes.push(process)
    this.note(`start ${process.name} of ${this.build.name}: ${started.settings}`)
    return process
  }

  #checkExits(): void {
    const exited = this.processes.find(({ ownExit, mayExit }) => ownExit !== undefined && !mayExit)
    if (exited) throw new Violation(`${exited.name} exited with ${exited.ownExit}`)
  }

  #writeInBackground(): void {
    const running = this.processes.filter(({ isRunning }) => isRunning)
    const process = running[this.#turn++ % running.length]
    // One write per process at a time, so that a busy machine does not get ever more of them.
    if (!this.#isWriting || process === undefined || this.#pendingWrites.has(process)) return
    const write = this.writes
      .send(process.calls.write)
      // Without a majority, a write fails, and the model then expects nothing of it.
      .catch(() => {})
      .then(() => this.#pendingWrites.delete(process))
    this.#pendingWrites.set(process, write)
  }
}

async function withDeadline<Result>(promise: Promise<Result>, deadlineMs: number): Promise<Result> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error('no answer')), deadlineMs - performance.now())
  })
  return await Promise.race([promise, late]).finally(() => clearTimeout(timer))
}
