import { withoutPauses } from '@quorate/core/machines'
import { DivergenceDetector } from './divergence-detector.ts'
import { MachineFile } from './machine-file.ts'
import type { RunningMachine } from './running-machine.ts'
import { StateHashes } from './state-hashes.ts'

/**
 * Checks the replay of a stopped replica's log against the hashes in its directory, as a start of that replica would.
 * Call it before the replay.
 * @returns a function for afterwards, which names the commands that gave another state, if any did
 */
export function watchReplay(machine: RunningMachine, directory: string): () => string | undefined {
  const hashes = new StateHashes(machine)
  const detector = new DivergenceDetector({
    // Such a state cannot be saved, so it can only be recovered with a corrected machine.
    saved: new MachineFile(directory).savedHashes.filter(({ isNotPlain }) => !isNotPlain),
    onlyWarns: false,
    report: () => {},
    save: () => {},
    describe: () => '',
  })
  const leaving = () => {
    if (detector.expects(machine.commandsRun))
      detector.replayed(machine.commandsRun, withoutPauses(hashes.take().reader.finishing()))
  }
  machine.observer = { leaving, replaced: (commandsRun) => detector.replaced(commandsRun) }
  return () => {
    leaving()
    const { contradictedAt } = detector
    return contradictedAt > 0 ? machine.history.describe(0, contradictedAt) : undefined
  }
}
