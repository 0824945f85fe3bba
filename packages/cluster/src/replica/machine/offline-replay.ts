import { maxOf } from '@quorate/primitives/long-lists'
import { withoutPauses } from '@quorate/state-machines/pieces'
import type { InitialFields } from '../../storage/backup-file.ts'
import { describeChanges } from './fingerprints.ts'
import { MachineFile } from './machine-file.ts'
import type { RunningMachine } from './running-machine.ts'
import { StateHashes } from './state-hashes.ts'
import type { SavedHash } from './votes.ts'

/** What the saved hashes say about a replay. */
export interface ReplayCheck {
  /** Names the commands that gave another state than the replicas had, if any did. */
  readonly difference: string | undefined
  /** Names the changed code that ran after the last hash which the replay has passed through, if any did. */
  readonly unvouched: string | undefined
  /** False if commands were replayed, and no directory has a hash of the state after any of them. */
  readonly isChecked: boolean
  /** What is wrong with each file of hashes that was ignored. */
  readonly problems: readonly string[]
  /** What the directories have recorded of their machine. */
  readonly initialFields: readonly InitialFields[]
}

interface Comparison extends SavedHash {
  readonly isSame: boolean
}

/**
 * Checks the replay of a log against the hashes that stopped replicas have saved. Call it before the snapshot is
 * restored.
 * @param directories data directories of one cluster
 * @returns a function to call after the replay
 */
export function watchReplay(
  machine: RunningMachine,
  directories: readonly string[],
): () => ReplayCheck {
  const files = directories.map((directory) => new MachineFile(directory))
  const hashes = new StateHashes(machine)
  // A state that is not plain data cannot be saved, so it can only be recovered with a corrected machine.
  let expected = files.flatMap((file) => file.savedHashes).filter(({ isNotPlain }) => !isNotPlain)
  let compared: Comparison[] = []
  /** The state after this many commands came from a snapshot or from a peer, and not from the replay. */
  let loadedAt = 0
  const loaded = (commandsRun: number) => {
    loadedAt = commandsRun
    compared = []
  }
  const leaving = () => {
    const due = expected.filter(({ commandsRun }) => commandsRun === machine.commandsRun)
    if (due.length === 0) return
    expected = expected.filter((saved) => !due.includes(saved))
    const { hash } = withoutPauses(hashes.take().reader.finishing())
    for (const saved of due) compared.push({ ...saved, isSame: saved.hash === hash })
  }
  machine.observer = { leaving, replaced: loaded, adopted: () => loaded(machine.commandsRun) }
  return () => {
    leaving()
    const differences = compared.filter((one) => !(one.isSame || isOverruled(one, compared)))
    const differsAt = maxOf(
      differences.map(({ commandsRun }) => commandsRun),
      0,
    )
    const vouchedAt = maxOf(
      compared.flatMap(({ isSame, commandsRun }) => (isSame ? [commandsRun] : [])),
      loadedAt,
    )
    const changes = machine.changes.list().filter(({ lastRunAt }) => lastRunAt > vouchedAt)
    const end = machine.history.describe(vouchedAt, machine.commandsRun)
    return {
      unvouched:
        changes.length > 0
          ? `${describeChanges(changes)}, and no saved hash vouches for the replay of ${end}`
          : undefined,
      difference: differsAt > 0 ? machine.history.describe(0, differsAt) : undefined,
      isChecked:
        machine.commandsRun === loadedAt ||
        compared.some(({ commandsRun }) => commandsRun > loadedAt),
      problems: files.flatMap(({ damage }) => damage ?? []),
      initialFields: files.map(({ initialFields = {} }) => initialFields),
    }
  }
}

/**
 * One of the replicas may have diverged before it stopped. Its own hash does not count if the replay reaches a state
 * that another replica had then or later. Only a later majority overrules the hash of a majority.
 */
function isOverruled({ commandsRun, kind }: Comparison, all: readonly Comparison[]): boolean {
  return all.some(
    (other) =>
      other.isSame &&
      other.commandsRun >= commandsRun &&
      (kind !== 'agreed' || other.kind === 'agreed'),
  )
}
