import { cpSync } from 'node:fs'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '@quorate/operating-system/free-ports'
import type { Build } from './builds.ts'
import { MemberProcess } from './member-process.ts'
import type { Flags, Host, ListedMember, Subject } from './subject.ts'
import { Writes } from './writes.ts'

/** A copy of a stopped member's directory. */
export interface Copy {
  readonly directory: string
  /** The flags with which the member last ran before the copy was taken. */
  readonly flags: Flags
  /** Where the other members ran then. */
  readonly peers: ReadonlyMap<Member, Host>
}

/** A member as its operator knows it. */
export interface Member {
  readonly directory: string
  /** The flags of each start with this directory, of which the last are the current ones. */
  readonly history: Flags[]
  /** The copies from the member's stops, oldest first. */
  readonly copies: Copy[]
  flags: Flags
  process: MemberProcess
  /** The member id, once the member has served. */
  id?: string
}

/** The flags of each start since the member last moved, oldest first. */
export function flagsOnCurrentHost({ history, flags }: Member): Flags[] {
  return history.slice(history.findLastIndex(({ host }) => host !== flags.host) + 1)
}

/** The flags with which a member may restart on its directory, oldest first. Those of a cluster of one are left out. */
export function oldFlagsOf(member: Member): Flags[] {
  const usable = flagsOnCurrentHost(member).filter(({ list, join }) => join || list?.length !== 1)
  return usable.length > 0 ? usable : [member.flags]
}

/** The cluster has broken a promise of the manual. */
export class Violation extends Error {
  override readonly name = 'Violation'
}

const pollMs = 100
const writeIntervalMs = 150
const readIntervalMs = 100

/** The processes of one cluster, its clients, and the conditions for which its operator waits. */
export class Deployment {
  /** The current members, in the order of the operator's list. */
  members: Member[] = []
  readonly writes = new Writes()
  readonly processes: MemberProcess[] = []
  /** What the operator has done, for the report of a failure. */
  readonly journal: string[] = []
  /** The accidents that have really happened. */
  readonly accidents: string[] = []
  readonly subject: Subject
  /** The build that a member runs from its next start. */
  build: Build
  readonly #folder: string
  readonly #timeoutMs: number
  readonly #hosts: Host[] = []
  readonly #beganMs = performance.now()
  readonly #writer = setInterval(() => this.#writeInBackground(), writeIntervalMs)
  readonly #pendingWrites = new Map<MemberProcess, Promise<unknown>>()
  /** What was wrong with a read in the background. */
  #wrongRead: string | undefined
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

  /** The members at these positions of the list. */
  at(positions: readonly number[]): Member[] {
    return positions.map((position) => this.members[position] as Member)
  }

  except(...excluded: Member[]): Member[] {
    return this.members.filter((member) => !excluded.includes(member))
  }

  substitute(old: Member, member: Member): void {
    this.members = this.members.with(this.members.indexOf(old), member)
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

  /** @returns the path of the copy, which lacks the original's lock, since that would mean nothing on another machine */
  copyDirectory(directory: string): string {
    const copy = this.newPath()
    const filter = (path: string) => !basename(path).startsWith('lock')
    cpSync(directory, copy, { recursive: true, filter })
    return copy
  }

  /** Copies the directory of a stopped member, for a later accident. */
  keepCopy(member: Member): void {
    // No peer can date the copy of a lone member, which is a majority by itself, or a copy from before an upgrade.
    if (this.members.length === 1 || member.process.build !== this.build) return
    const peers = new Map(this.except(member).map((peer) => [peer, peer.flags.host]))
    const directory = this.copyDirectory(member.directory)
    member.copies.push({ directory, flags: member.flags, peers })
  }

  note(text: string): void {
    this.journal.push(`${((performance.now() - this.#beganMs) / 1_000).toFixed(1)} s: ${text}`)
  }

  /** Starts a member on a directory that has not run before. The caller adds it to `members`. */
  startNew(flags: Flags, directory = this.newPath()): Member {
    const process = this.#spawn(flags, directory)
    return { directory, history: [flags], copies: [], flags, process }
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
      this.#checkViolations()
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

  /** Lets the clients work for some time, or until `isOver`. @throws Violation if a member exits, or a read is wrong */
  async watch(durationMs: number, isOver: () => boolean): Promise<void> {
    const endMs = performance.now() + durationMs
    while (performance.now() < endMs && !isOver()) {
      await sleep(pollMs)
      this.#checkViolations()
    }
  }

  /** Tries a write and a read through this member alone. @throws Violation if the read is wrong */
  async serve(member: Member): Promise<void> {
    const { calls, name } = member.process
    await this.writes.send(calls.write)
    const fault = await this.writes.check(calls.read)
    if (fault !== undefined) throw new Violation(`${name} ${fault}`)
    member.id = await calls.id()
  }

  /** Waits until each member is ready or has exited. A member is ready before it has a leader. */
  untilStarted(members: readonly Member[]): Promise<void> {
    return this.until('the members have started', async () => {
      const starting = members.find(({ process }) => process.isStarting)
      if (starting) throw new Error(`${starting.process.name} is starting`)
    })
  }

  untilVoter(member: Member): Promise<void> {
    return this.until(`${member.process.name} is a voter`, async () => {
      await this.serve(member)
      const listed = await member.process.calls.members()
      if (!listed.some(({ id, isLearner }) => id === member.id && !isLearner))
        throw new Error('it is a learner')
    })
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

  /** Waits until each of these members, which are all that run, is connected to each other one. */
  async untilConnected(members: readonly Member[]): Promise<void> {
    await this.until('the running members are connected', async () => {
      for (const member of members) await expectPeers(member, members.length - 1)
    })
  }

  untilRefused({ process }: Member): Promise<void> {
    return this.until(`${process.name} exits with code 2`, async () => {
      const { ownExit } = process
      if (ownExit === undefined) throw new Error('it runs')
      if (ownExit !== 2) throw new Violation(`${process.name} exited with ${ownExit}`)
    })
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
    const wasWriting = this.#isWriting
    this.#isWriting = false
    await this.until('all writes are answered', () => Promise.all(this.#pendingWrites.values()))
    await action()
    this.#isWriting = wasWriting
  }

  /** Runs `action` while a client of every running process reads all keys again and again. */
  async withReads(action: () => Promise<void>): Promise<void> {
    const busy = new Set<MemberProcess>()
    let isReading = true
    const read = async (process: MemberProcess) => {
      busy.add(process)
      // A process that must not serve gives no answer, which is right.
      const fault = await this.writes.check(process.calls.read).catch(() => undefined)
      if (fault !== undefined && isReading) this.#wrongRead ??= `${process.name} ${fault}`
      busy.delete(process)
    }
    const reader = setInterval(() => {
      for (const process of this.processes)
        if (process.isRunning && !busy.has(process)) void read(process)
    }, readIntervalMs)
    await action().finally(() => {
      isReading = false
      clearInterval(reader)
    })
    this.#checkViolations()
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
      this.build,
      started,
    )
    this.processes.push(process)
    this.note(`start ${process.name} of ${this.build.name}: ${started.settings}`)
    return process
  }

  #checkViolations(): void {
    if (this.#wrongRead !== undefined) throw new Violation(this.#wrongRead)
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

/** @throws unless the member is connected to so many peers */
export async function expectPeers({ process }: Member, count: number): Promise<void> {
  const found = /^quorate_peers_connected (\d+)/m.exec(await process.calls.metrics())?.[1]
  if (Number(found) !== count)
    throw new Error(`${process.name} is connected to ${found} of ${count} peers`)
}

async function withDeadline<Result>(promise: Promise<Result>, deadlineMs: number): Promise<Result> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error('no answer')), deadlineMs - performance.now())
  })
  return await Promise.race([promise, late]).finally(() => clearTimeout(timer))
}
