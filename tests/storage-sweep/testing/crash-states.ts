import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '@quorate/operating-system/free-ports'
import { type History, lastWriteIn, writeName } from './history.ts'
import { type DiskCall, observeDisk } from './observed-disk.ts'
import { type Files, readFiles } from './saved-files.ts'
import type { Member, Subject } from './subjects.ts'

/** A directory as `kill -9` would leave it. */
export interface SavedDirectory {
  readonly files: Files
  /**
   * The last write that the directory had when its file `log` was last written. The loss of a later write looks like a
   * torn write, so no file can reveal it.
   */
  readonly lastProvenWrite: number
}

export interface CrashState extends History {
  /** By member. */
  readonly directories: readonly SavedDirectory[]
}

export interface Recording {
  /** In the order of time. The last follows a clean stop. */
  readonly states: readonly CrashState[]
  readonly backup: History & { readonly bytes: Buffer }
}

const patientMs = 60_000
const writesPerSnapshot = 3
const unansweredMs = 100

/**
 * Runs a cluster through snapshots, checkpoints and restarts, and saves all directories after every call that changes a
 * file. In a cluster of three, members also fall behind, and one is left with writes that are never committed.
 */
export async function recordCrashStates(
  subject: Subject,
  { size, name, folder }: { readonly size: number; readonly name: string; readonly folder: string },
): Promise<Recording> {
  const run = new RecordedRun(subject, name, folder, await freePorts(2 * size))
  const backupPath = `${folder}.backup`
  const backedUp = await observeDisk(folder, run.observer, async () => {
    try {
      return await (size === 1 ? runAlone(run, backupPath) : runThree(run, backupPath))
    } finally {
      await run.stop(run.everyone)
    }
  })
  run.saveState()
  return { states: run.states, backup: { ...backedUp, bytes: readFileSync(backupPath) } }
}

async function runAlone(run: RecordedRun, backupPath: string): Promise<History> {
  await run.start([0])
  await run.write(0, 20)
  const backedUp = await run.backUp(0, backupPath)
  for (const count of [14, 1, 17]) {
    await run.stop([0])
    await run.start([0])
    await run.write(0, count)
  }
  return backedUp
}

async function runThree(run: RecordedRun, backupPath: string): Promise<History> {
  await run.start([0, 1, 2])
  await run.write(2, 4)
  await run.stop([2])
  await run.write(0, 26)
  const backedUp = await run.backUp(0, backupPath)
  await run.start([2])
  await run.write(2, 3)
  await run.stop([2])
  // Only a leader logs a write that it cannot commit, and either member may be the leader.
  for (const [alone, other] of [
    [0, 1],
    [1, 0],
  ] as const) {
    await run.stop([other])
    await run.writeUnanswered(alone)
    await run.stop([alone])
    await run.start([other, 2])
    await run.write(2, 3)
    await run.stop([2])
    await run.start([alone])
    await run.write(alone, 3)
  }
  await run.start([2])
  await run.write(2, 2)
  return backedUp
}

class RecordedRun {
  readonly states: CrashState[] = []
  readonly everyone: number[]
  readonly #subject: Subject
  readonly #name: string
  readonly #folder: string
  readonly #ports: readonly number[]
  readonly #running = new Map<number, Member>()
  readonly #sent: string[] = []
  readonly #acknowledged: string[] = []
  /** By directory: the last write that was written to a segment, that was synced, and that the head covers. */
  readonly #lastWrites = new Map<string, { written: number; synced: number; proven: number }>()
  #calls: Promise<unknown> = Promise.resolve()

  constructor(subject: Subject, name: string, folder: string, ports: readonly number[]) {
    this.#subject = subject
    this.#name = name
    this.#folder = folder
    this.#ports = ports
    this.everyone = Array.from({ length: ports.length / 2 }, (_, member) => member)
  }

  /** Makes one call at a time, so that no file changes while the directories are saved. */
  readonly observer = async (call: DiskCall, run: () => Promise<unknown>): Promise<unknown> => {
    // A real snapshot takes a while, so writes come between it and its record.
    if (call.name === 'rename' && basename(call.path).startsWith('snapshot'))
      await this.#moreWrites()
    const last = this.#lastWritesIn(dirname(call.path))
    const { synced } = last
    const result = this.#calls.then(async () => {
      const value = await run()
      const name = basename(call.path)
      if (call.bytes && name === 'log') last.proven = synced
      if (call.bytes && name.startsWith('log-'))
        last.written = lastWriteIn(call.bytes) || last.written
      // The node learns of the fsync within this turn of the event loop.
      if (call.name === 'sync' && name.startsWith('log-'))
        setImmediate((written) => Object.assign(last, { synced: written }), last.written)
      if (!call.name.startsWith('sync')) this.saveState()
      return value
    })
    this.#calls = result.catch(() => {})
    return await result
  }

  saveState(): void {
    // Until the first write, the members may not have met, and there is nothing to lose.
    if (this.#acknowledged.length === 0) return
    const directories = this.everyone.map((member) => {
      const directory = this.#directoryOf(member)
      const earlier = this.states.at(-1)?.directories[member]?.files
      // Most files are as in the state before, and need no second copy.
      const files = [...readFiles(directory)].map(([name, bytes]) => {
        const known = earlier?.get(name)
        return [name, known?.equals(bytes) ? known : bytes] as const
      })
      return { files: new Map(files), lastProvenWrite: this.#lastWritesIn(directory).proven }
    })
    this.states.push({ ...this.#history, directories })
  }

  async start(members: readonly number[]): Promise<void> {
    const size = this.everyone.length
    const startOne = async (self: number) => {
      const options = {
        directory: this.#directoryOf(self),
        ports: this.#ports.slice(0, size),
        self,
        clientPort: this.#ports[size + self] as number,
        timeoutMs: patientMs,
      }
      this.#running.set(self, await this.#subject.start(options))
    }
    await Promise.all(members.map(startOne))
    for (const member of members) await this.#member(member).read()
  }

  async stop(members: readonly number[]): Promise<void> {
    const stopping = members.flatMap((member) => this.#running.get(member)?.close() ?? [])
    for (const member of members) this.#running.delete(member)
    await Promise.all(stopping)
  }

  async write(member: number, count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      const name = this.#nextWrite()
      await this.#member(member).write(name)
      this.#acknowledged.push(name)
    }
  }

  /** Sends a write to a member that has no quorum. */
  async writeUnanswered(member: number): Promise<void> {
    this.#member(member)
      .write(this.#nextWrite())
      .catch(() => {})
    await sleep(unansweredMs)
  }

  async backUp(member: number, path: string): Promise<History> {
    await this.#member(member).backUp(path)
    return this.#history
  }

  /** Waits for a few further writes, unless the client has paused. */
  async #moreWrites(): Promise<void> {
    const goal = this.#acknowledged.length + writesPerSnapshot
    for (let polls = 0; polls < 50 && this.#acknowledged.length < goal; polls++) await sleep(2)
  }

  get #history(): History {
    return { sent: [...this.#sent], acknowledged: [...this.#acknowledged] }
  }

  #nextWrite(): string {
    const name = writeName(this.#name, this.#sent.length + 1)
    this.#sent.push(name)
    return name
  }

  #member(member: number): Member {
    return this.#running.get(member) as Member
  }

  #directoryOf(member: number): string {
    return join(this.#folder, String(member))
  }

  #lastWritesIn(directory: string) {
    const last = this.#lastWrites.get(directory) ?? { written: 0, synced: 0, proven: 0 }
    this.#lastWrites.set(directory, last)
    return last
  }
}
