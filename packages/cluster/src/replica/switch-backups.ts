import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { inSlices } from '@quorate/operating-system/time-slices'
import { readBackupFileHead } from '../recovery/backup-replacement.ts'
import { tempSuffix, writeFileAtomically } from '../storage/atomic-file.ts'
import { backupFile, type InitialFields } from '../storage/backup-file.ts'
import { Disk } from '../storage/disk.ts'
import type { Report } from './events.ts'
import type { Steps } from './values/steps.ts'

/** The keys and the state as they were just before an entry that switches to the version `to`. */
export interface BeforeSwitch {
  readonly to: number
  readonly revision: number
  readonly commandsRun: number
  readonly initialFields: InitialFields
  /** Serializes the state, and returns the chunks of the snapshot. @throws BadRequestError */
  readonly snapshot: Steps<Iterable<Uint8Array>>
  /** Resolves to false if changed code has made the state, and nothing vouches for it. */
  isVouched(): Promise<boolean>
  /** Waits for the next comparison, and resolves to true if it shows that the state is wrong. */
  isStateWrong(): Promise<boolean>
}

const fileName = /^before-version-(\d+)\.backup/
/** A release that skips a version switches twice within a moment, and either migration may be wrong. */
const keptBackups = 2

/** Keeps backups from just before the latest switches in a replica's data directory. */
export class SwitchBackups {
  readonly #directory: string
  readonly #report: Report
  readonly #disk = new Disk()
  #writing = Promise.resolve()

  constructor(directory: string, report: Report) {
    this.#directory = directory
    this.#report = report
  }

  /** Writes in the background. A failure only causes a warning, since the other replicas switch anyway. */
  save(before: BeforeSwitch): void {
    const path = join(this.#directory, `before-version-${before.to}.backup`)
    this.#writing = this.#writing
      .then(() => this.#write(path, before))
      .catch((error: Error) => {
        const message = `cannot write ${path}, so this replica has no backup from before the switch to version ${before.to}. Keep your latest backup until you have checked the migrated state: ${error.message}`
        this.#report({ kind: 'storage', level: 'warning', message })
      })
  }

  /** Resolves once every backup so far is durable, or has failed. */
  finished(): Promise<void> {
    return this.#writing
  }

  async #write(path: string, before: BeforeSwitch): Promise<void> {
    const { to, revision, commandsRun, initialFields } = before
    const head = await readBackupFileHead(path)
    // A replay may run changed commands, so the first file stays. A file from another point of the log is of an earlier
    // cluster, which was restored into this directory.
    if (head?.revision !== revision || head.commandsRun !== commandsRun) {
      if (!(await before.isVouched()))
        throw new Error('the text of a command has changed, and nothing has vouched for the state')
      const info = { cluster: '', isLocal: false, isReplica: true, initialFields } as const
      const chunks = backupFile(info, await inSlices(before.snapshot))
      await writeFileAtomically(this.#disk, path, chunks)
      // The replica takes no snapshot then, so a replay with the right code writes the file again.
      if (await before.isStateWrong()) return await this.#disk.remove(path)
      const message = `the state and the keys from just before the switch to version ${to} are saved in ${path}, which restoreReplica can read`
      this.#report({ kind: 'storage', level: 'info', message })
    }
    // The next switch tries again.
    await this.#removeOlder(to).catch(() => {})
  }

  /** A replay of an earlier switch leaves the files of later ones alone. */
  async #removeOlder(latest: number): Promise<void> {
    const versionOf = (name: string) => Number(fileName.exec(name)?.[1])
    const older = (await readdir(this.#directory))
      .filter((name) => versionOf(name) < latest)
      .sort((left, right) => versionOf(right) - versionOf(left))
    const endingIn = (suffix: string) =>
      older.filter((name) => name.replace(fileName, '') === suffix)
    for (const name of [...endingIn('').slice(keptBackups - 1), ...endingIn(tempSuffix)])
      await this.#disk.remove(join(this.#directory, name))
  }
}
