import type { ClusterNode } from '../../node/cluster-node.ts'
import type { Report } from '../events.ts'
import type { Entry } from './formats.ts'
import type { MachineFile } from './machine-file.ts'
import type { RunningMachine } from './running-machine.ts'

/** What the background work for a machine shares. */
export interface MachineParts {
  readonly node: ClusterNode
  readonly machine: RunningMachine
  readonly file: MachineFile
  readonly report: Report
  /** Commits an entry, and returns its result. @throws CommandError, and what `put` throws */
  commit(entry: Entry, what: string): Promise<unknown>
  /** Commits an entry at which all replicas hash their state. @throws what `get` throws */
  requestHash(what: string): Promise<void>
  /**
   * Waits a moment for the command with this number. A leader runs a command, and asks its peers about it, before they
   * learn that it is committed.
   */
  briefWaitFor(commandNumber: number): Promise<void>
}
