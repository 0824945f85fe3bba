import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CrashState, Recording, SavedDirectory } from './crash-states.ts'
import { below, type Damage, pick, type Random } from './damage.ts'
import { countAcknowledged, type History, whyNoPrefix } from './history.ts'
import { type DiskObserver, observeDisk } from './observed-disk.ts'
import { areEqual, type Files, readFiles, writeFiles } from './saved-files.ts'
import type { Report, Served, Subject } from './subjects.ts'
import { unlessRefused, type Workspace } from './workspace.ts'

export type Property =
  | 'prefix'
  | 'loss is reported'
  | 'intact data is kept'
  | 'more directories never give less'
  | 'can be repeated'
  | 'input is unchanged'
  | 'revisions rise'

export class Violation extends Error {
  readonly property: Property

  constructor(property: Property, message: string) {
    super(message)
    this.property = property
  }
}

export type Use = 'start' | 'recover' | 'back up' | 'restore' | 'interrupt'

/** How a case has ended, if it violated nothing. */
export type Outcome = 'complete' | 'partial' | 'refused'

export interface TrialOptions {
  readonly subject: Subject
  readonly intact: CrashState
  /** The same state, after `damages`. */
  readonly damaged: CrashState
  readonly damages: readonly Damage[]
  /** If one segment is damaged: an earlier state of its directory, all of whose records are still intact. */
  readonly earlier?: SavedDirectory | undefined
  readonly backup: Recording['backup']
  readonly workspace: Workspace
  readonly random: Random
  count(use: Use, outcome: Outcome): void
}

/** For a member that must answer, and for one that may lack a quorum. */
const patientMs = 60_000
const impatientMs = 3_000

function check(holds: boolean, property: Property, message: string): void {
  if (!holds) throw new Violation(property, message)
}

/** Uses the directories of one crash state in each way. Each method throws a `Violation`. */
export class Trial {
  readonly #options: TrialOptions
  readonly #members: number[]
  readonly #directories: string[]
  #lastRevision = 0

  constructor(options: TrialOptions) {
    this.#options = options
    this.#members = options.damaged.directories.map((_, member) => member)
    this.#directories = this.#copiesOf(options.damaged)
  }

  /** Recovers from each subset of the directories. */
  async recover(): Promise<void> {
    const { intact, damaged, damages } = this.#options
    const kept = new Map<number, number>()
    const intactCopies = this.#copiesOf(intact)
    for (let subset = 1; subset < 2 ** this.#members.length; subset++) {
      const members = this.#members.filter((member) => subset & (1 << member))
      const what = `a recovery from ${members.join(' and ')}`
      const result = await this.#recoverFrom(members, this.#directories, what)
      const count = result?.count ?? 0
      this.#count('recover', result?.count)
      kept.set(subset, count)
      for (const [smaller, other] of kept) {
        if ((smaller & subset) !== smaller) continue
        check(
          count >= other,
          'more directories never give less',
          `${what} keeps ${count} writes, but fewer directories keep ${other}`,
        )
      }
      const own = damages.filter(({ member }) => members.includes(member))
      if (own.length === 0) this.#checkIntactRecovery(members, result, what)
      if (count === damaged.acknowledged.length) continue
      const proven = this.#provenWrites(own)
      if (result && count < proven)
        check(
          result.admitsLoss,
          'loss is reported',
          `${what} keeps ${count} writes, and says that none is lost`,
        )
      if (own.length === 0) continue
      if (members.length === 1) await this.#checkIntactBeginning(count, what)
      const possible = (await this.#recoverFrom(members, intactCopies, what))?.count ?? 0
      const loss = `${what} keeps ${count} of the ${possible} writes that the intact directories give`
      // Only files with a number hold writes.
      if (own.every(({ name }) => !/\d/.test(name)))
        check(count >= possible, 'intact data is kept', loss)
      if (result && count < Math.min(possible, proven))
        check(result.namesDamage, 'loss is reported', `${loss}, and names no damage`)
    }
    this.#checkInput()
  }

  /** Starts all members, or a majority. */
  async start(): Promise<void> {
    const { subject, damaged, damages, workspace, random } = this.#options
    const absent =
      this.#members.length > 1 && random() < 0.25 ? pick(this.#members, random) : undefined
    const directories = this.#copiesOf(damaged).map((path, member) =>
      member === absent ? undefined : path,
    )
    const isIntact = damages.every(({ member }) => member === absent)
    const all = await workspace.serve(subject, directories, isIntact ? patientMs : impatientMs)
    const what = absent === undefined ? 'a start' : `a start without ${absent}`
    const counts = all.map((served) => this.#countPrefix(served, damaged, what))
    for (const count of counts)
      check(
        count >= this.#provenWrites(damages),
        'loss is reported',
        `${what} serves ${count} of ${damaged.acknowledged.length} writes`,
      )
    if (isIntact)
      check(
        all.length === directories.filter(Boolean).length,
        'intact data is kept',
        `${what} is refused`,
      )
    this.#count('start', counts[0])
  }

  /** Backs up one stopped member, and restores that backup. A backup has no report, so it must lose nothing. */
  async backUp(): Promise<void> {
    const { subject, intact, damaged, damages, workspace, random } = this.#options
    if (subject.backUp === undefined) return
    const member = damages[0]?.member ?? below(this.#members.length, random)
    const what = `a backup of ${member}`
    const file = workspace.newPath('backup')
    await unlessRefused(subject.backUp(this.#directories[member] as string, file))
    this.#checkInput()
    const count = existsSync(file) ? await this.#restore(file, damaged, what) : undefined
    this.#count('back up', count)
    const own = damages.filter((damage) => damage.member === member)
    if (count === undefined)
      return check(own.length > 0, 'intact data is kept', `${what} is refused`)
    const possible = (await this.#recoverFrom([member], this.#copiesOf(intact), what))?.count ?? 0
    check(
      count >= Math.min(possible, this.#provenWrites(own)),
      'loss is reported',
      `${what} has ${count} of ${possible} writes`,
    )
  }

  /** Restores the backup of the running cluster twice, and then a damaged copy of it. */
  async restore(): Promise<void> {
    const { backup, workspace, random } = this.#options
    const offset = below(backup.bytes.length, random)
    const flipped = backup.bytes.with(offset, (backup.bytes[offset] as number) ^ 1)
    for (const bytes of [
      backup.bytes,
      backup.bytes,
      pick([flipped, flipped.subarray(0, offset)], random),
    ]) {
      const file = workspace.newPath('backup')
      writeFileSync(file, bytes as Uint8Array)
      const count = await this.#restore(file, backup, 'a restore')
      const expected = bytes === backup.bytes ? backup.acknowledged.length : undefined
      check(
        count === expected,
        expected ? 'intact data is kept' : 'loss is reported',
        `a restore gives ${count} writes`,
      )
      this.#options.count('restore', count === undefined ? 'refused' : 'complete')
    }
  }

  /** Kills a recovery, a restore or a backup at one of its calls, or lets the disk be full from then on. */
  async interrupt(): Promise<void> {
    const { subject, damaged, backup, workspace, random } = this.#options
    const file = workspace.newPath('backup')
    writeFileSync(file, backup.bytes)
    const operations = [
      {
        name: 'recovery',
        history: damaged,
        run: (target: string) => subject.recover(this.#directories, target),
      },
      { name: 'restore', history: backup, run: (target: string) => subject.restore(file, target) },
    ]
    if (subject.backUp && random() < 0.25) return await this.#interruptBackup(subject.backUp)
    const { name, history, run } = pick(operations, random) as (typeof operations)[number]
    const interruption = await interrupted(run, workspace, random)
    if (interruption === undefined) return this.#count('interrupt', undefined)
    const { complete, left } = interruption
    const what = `a ${name} that ${interruption.how}`
    const expected = await this.#servedBy(complete, history, what)
    // An empty directory is a new member, as it was before the operation.
    const isEmpty = readFiles(subject.directoryIn(left)).size === 0
    const early = isEmpty
      ? undefined
      : await this.#servedBy(writeFiles(workspace.newPath('copy'), readFiles(left)), history, what)
    check(
      (early ?? expected) === expected,
      'can be repeated',
      `${what} leaves a node that serves ${early} of ${expected} writes`,
    )
    await run(left).catch((error: Error) =>
      check(early !== undefined, 'can be repeated', `${what}: ${error.message}`),
    )
    const count = await this.#servedBy(left, history, what)
    check(
      count === expected,
      'can be repeated',
      `${what} keeps ${count} of ${expected} writes when it is repeated`,
    )
    this.#checkInput()
    check(
      readFileSync(file).equals(backup.bytes),
      'input is unchanged',
      `${what} has changed the backup`,
    )
    this.#options.count('interrupt', 'complete')
  }

  /** The file must be the earlier backup or the new one. */
  async #interruptBackup(backUp: NonNullable<Subject['backUp']>): Promise<void> {
    const { backup, workspace, random } = this.#options
    const fileIn = (target: string) => join(target, 'store.backup')
    const run = (target: string) => {
      mkdirSync(target, { recursive: true })
      writeFileSync(fileIn(target), backup.bytes)
      return backUp(this.#directories[0] as string, fileIn(target))
    }
    const interruption = await interrupted(run, workspace, random)
    if (interruption === undefined) return this.#count('interrupt', undefined)
    const { complete, left, how } = interruption
    const isAmong = (expected: Buffer[]) =>
      expected.some((bytes) => bytes.equals(readFileSync(fileIn(left))))
    const replacement = readFileSync(fileIn(complete))
    check(
      isAmong([backup.bytes, replacement]),
      'input is unchanged',
      `a backup that ${how} has harmed the earlier one`,
    )
    await run(left)
    check(
      isAmong([replacement]),
      'can be repeated',
      `a backup that ${how} differs when it is repeated`,
    )
    this.#checkInput()
    this.#options.count('interrupt', 'complete')
  }

  async #checkIntactBeginning(count: number, what: string): Promise<void> {
    const { earlier, workspace } = this.#options
    if (earlier === undefined) return
    const directory = writeFiles(workspace.newPath('earlier'), earlier.files)
    const possible = (await this.#recoverFrom([0], [directory], what))?.count ?? 0
    check(
      count >= possible,
      'intact data is kept',
      `${what} keeps ${count} of the ${possible} writes before the damage`,
    )
  }

  #checkIntactRecovery(
    members: readonly number[],
    result: (Report & { count: number }) | undefined,
    what: string,
  ): void {
    if (2 * members.length <= this.#members.length) return
    const { length } = this.#options.intact.acknowledged
    check(
      result?.count === length,
      'intact data is kept',
      `${what} keeps ${result?.count} of ${length} writes`,
    )
    check(!result?.namesDamage, 'intact data is kept', `${what} names damage where there is none`)
  }

  async #recoverFrom(members: readonly number[], directories: readonly string[], what: string) {
    const { subject, damaged, workspace, random } = this.#options
    const target = workspace.newPath('recovered')
    const given = members.map((member) => directories[member] as string)
    const report = await unlessRefused(
      subject.recover(random() < 0.5 ? given : given.toReversed(), target),
    )
    return report && { ...report, count: await this.#countNewCluster(target, damaged, what) }
  }

  async #restore(file: string, history: History, what: string): Promise<number | undefined> {
    const { subject, workspace } = this.#options
    const target = workspace.newPath('restored')
    const isRestored = await unlessRefused(subject.restore(file, target).then(() => true))
    return isRestored ? await this.#countNewCluster(target, history, what) : undefined
  }

  /** The acknowledged writes that the result of a recovery or a restore serves. */
  async #countNewCluster(target: string, history: History, what: string): Promise<number> {
    const { subject, workspace } = this.#options
    const [served] = await workspace.serve(subject, [subject.directoryIn(target)], patientMs)
    if (served === undefined)
      throw new Violation('intact data is kept', `${what} writes a directory that does not start`)
    check(
      served.revision > this.#lastRevision,
      'revisions rise',
      `${what} continues at revision ${served.revision}, after an earlier one at ${this.#lastRevision}`,
    )
    this.#lastRevision = served.revision
    return this.#countPrefix(served, history, what)
  }

  /** Undefined if the node refuses to start. */
  async #servedBy(target: string, history: History, what: string): Promise<number | undefined> {
    const { subject, workspace } = this.#options
    const [served] = await workspace.serve(subject, [subject.directoryIn(target)], patientMs)
    return served && this.#countPrefix(served, history, what)
  }

  #countPrefix({ writes }: Served, history: History, what: string): number {
    const why = whyNoPrefix(writes, history)
    check(why === undefined, 'prefix', `${what} serves no prefix of the history: ${why}`)
    return countAcknowledged(writes, history)
  }

  /** How many acknowledged writes cannot be lost to these damages without a trace in the files. */
  #provenWrites(damages: readonly Damage[]): number {
    const { sent, acknowledged, directories } = this.#options.damaged
    const lastProven = damages
      .filter(({ name }) => name.startsWith('log-'))
      .reduce(
        (last, { member }) => Math.min(last, directories[member]?.lastProvenWrite ?? 0),
        sent.length,
      )
    return acknowledged.filter((write) => sent.indexOf(write) < lastProven).length
  }

  #checkInput(): void {
    for (const [member, { files }] of this.#options.damaged.directories.entries())
      check(
        areEqual(files, readFiles(this.#directories[member] as string)),
        'input is unchanged',
        `directory ${member} has changed`,
      )
  }

  #count(use: Use, writes: number | undefined): void {
    const isComplete = writes === this.#options.damaged.acknowledged.length
    this.#options.count(use, writes === undefined ? 'refused' : isComplete ? 'complete' : 'partial')
  }

  #copiesOf({ directories }: CrashState): string[] {
    return directories.map(({ files }, member) =>
      writeFiles(this.#options.workspace.newPath(`member-${member}`), files),
    )
  }
}

/**
 * Runs an operation to its end, and once more up to a random call.
 * @returns the targets of both runs; undefined if the operation is refused
 */
async function interrupted(
  run: (target: string) => Promise<unknown>,
  workspace: Workspace,
  random: Random,
) {
  const complete = workspace.newPath('complete')
  const states: Files[] = []
  const saving: DiskObserver = (_, call) => {
    states.push(readFiles(complete))
    return call()
  }
  if (!(await observeDisk(complete, saving, () => unlessRefused(run(complete).then(() => true)))))
    return undefined
  const failingCall = below(states.length, random)
  const left = workspace.newPath('interrupted')
  if (random() < 0.5) {
    writeFiles(left, states[failingCall] as Files)
    return { complete, left, how: `was killed at call ${failingCall}` }
  }
  let calls = 0
  const filling: DiskObserver = ({ name }, call) => {
    calls += 1
    if (calls <= failingCall || name === 'remove') return call()
    throw Object.assign(new Error('ENOSPC: no space left on device'), {
      code: 'ENOSPC',
      syscall: name,
    })
  }
  await observeDisk(left, filling, () => run(left)).catch(() => {})
  return { complete, left, how: `found the disk full at call ${failingCall}` }
}
