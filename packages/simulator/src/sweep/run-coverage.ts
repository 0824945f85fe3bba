import type { DefinedProtocol } from '@quorate/protocol-api'
import { variantNamed } from '@quorate/protocols'
import { protocolFile, registerProtocol } from '@quorate/protocols/define-protocol/registry'
import { startCoverage, type TakeCoverage } from '@quorate/user-code/loader/coverage'
import { loadedFiles } from '@quorate/user-code/loader/user-protocol'
import { campaignScenario } from '../experiments/index.ts'
import { sweepRun } from '../sweep-rows/index.ts'
import type { Result, Task } from './task.ts'

/**
 * A run of a log or a chain spends much of its time in the protocol, and coverage can double that time. So only
 * one such run in this many is covered. The number is prime, so that the sample has runs of every point.
 */
const runsPerCoveredRun = 17

/** Runs of Paxos that have most kinds of faults and triggers between them. */
const warmUpSeeds = [12, 13, 14, 15, 16, 17, 18, 19]

/** This many runs draw their settings again. More would seldom reach another line. */
const redrawnRuns = 200

/** Whether a task counts towards the lines that never ran. */
export function isCovered({ kind, run, scenario }: Task): boolean {
  if (kind !== 'run' || protocolFile(scenario.protocol) === undefined) return false
  return (
    variantNamed(scenario.protocol).protocol.shape === 'decision' || run % runsPerCoveredRun === 0
  )
}

/** Runs the tasks of one thread, each on the covered copy of the user's protocol or on the plain one. */
export class RunCoverage {
  readonly #plain: readonly DefinedProtocol[]
  readonly #covered = loadedProtocols()
  readonly #take: TakeCoverage

  /** @param warmUp does one run, which compiles the simulator before V8 begins to add counters */
  static async started(warmUp: () => void): Promise<RunCoverage> {
    warmUp()
    for (const seed of warmUpSeeds) sweepRun(0, campaignScenario('paxos', seed))
    const plain = loadedProtocols()
    return new RunCoverage(plain, await startCoverage())
  }

  private constructor(plain: readonly DefinedProtocol[], take: TakeCoverage) {
    this.#plain = plain
    this.#take = take
  }

  /** The first row has the coverage of all, so that a results file never keeps a row without its coverage. */
  perform(tasks: readonly Task[], resultOf: (task: Task, index: number) => Result): Result[] {
    const results = tasks.map((task, index) => {
      const isCounted = isCovered(task)
      const copies = isCounted ? this.#covered : this.#plain
      for (const copy of copies) registerProtocol(copy)
      const { chaos, protocol, seed = 1 } = task.scenario
      // The command has called `swarmSettings` in another thread, where its lines were not counted.
      if (isCounted && chaos && task.run < redrawnRuns) campaignScenario(protocol, seed)
      return resultOf(task, index)
    })
    if (!tasks.some(isCovered)) return results
    const linesNeverRun = this.#take()
    const first = results.find(({ kind }) => kind === 'run')
    return results.map((result) => (result === first ? { ...result, linesNeverRun } : result))
  }
}

function loadedProtocols(): DefinedProtocol[] {
  return loadedFiles().map((file) => variantNamed(file).protocol)
}
