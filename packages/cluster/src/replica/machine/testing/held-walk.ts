import { onTestFinished } from 'vitest'
import type { RunningMachine } from '../running-machine.ts'

/** Begins a walk of the state that lasts until the returned function is called. */
export function holdWalk(machine: RunningMachine): () => void {
  let isHeld = true
  function* walking(): Generator<void, void> {
    while (isHeld) yield
  }
  machine.readers.start(walking())
  const release = () => {
    isHeld = false
  }
  onTestFinished(release)
  return release
}
