import { examined } from '@quorate/core/model/verdict'
import { propertyResult } from '@quorate/core/user-systems/history/properties'
import {
  type CheckedRun,
  firstViolation,
  type Shrunk,
  type TestProperty,
} from '@quorate/core/user-systems/index'
import { confirmAndShrink } from './confirm-and-shrink.ts'
import type { ProgramRunner } from './program-runner.ts'
import type { SeedResult } from './seed-result.ts'
import { SeedRunner, type SessionOptions, withProperties } from './seed-runner.ts'

/** What `quorate test` found. */
export interface TestOutcome {
  readonly isVirtual: boolean
  /** One for each seed that ran to its end. */
  readonly seeds: readonly SeedResult[]
  /** The run that is shown and stored: the first with the worst verdict. */
  readonly shown: CheckedRun | undefined
  /** For a violation in virtual time: whether a second run of its seed gave the same trace. */
  readonly isReplayable?: boolean
  readonly shrunk?: Shrunk
}

/** Runs each seed. The first violation is run again to see whether it can be replayed, and then shrunk. */
export async function runTests(
  runner: ProgramRunner,
  options: SessionOptions,
): Promise<TestOutcome> {
  const { job } = options
  const { signal } = job
  const { seeds, shown } = await new SeedRunner(runner, options).runAll()
  const outcome = {
    isVirtual: runner.isVirtual,
    seeds,
    shown:
      shown && withProperties(shown, [...acrossSeeds(shown, seeds), ...dropped(runner, options)]),
  }
  const violation = shown && firstViolation(shown.report)
  if (!shown || !violation || !runner.isVirtual || signal.aborted) return outcome
  // A missed pass mark needs no replay, and a node that spins or floods would take as long again.
  if (violation.isNotShrinkable) return outcome
  return { ...outcome, ...(await confirmAndShrink(runner, shown, options)) }
}

/** An assertion that must sometimes hold needs only one seed in which it does, and so does evidence. */
function acrossSeeds({ report }: CheckedRun, seeds: readonly SeedResult[]): TestProperty[] {
  const names = new Set(seeds.flatMap(({ sometimes }) => Object.keys(sometimes)))
  const assertions = [...names].map((name) => {
    const { length } = seeds.filter(({ sometimes }) => sometimes[name] === true)
    const undecided = length === 0 ? 'no run has reached it' : undefined
    return propertyResult(`sometimes: ${name}`, examined(length, 'run'), undefined, undecided)
  })
  const needed = new Map(seeds.flatMap(({ evidence }) => Object.entries(evidence)))
  const ofOtherSeeds = [...needed].flatMap(([name, why]): TestProperty[] => {
    if (report.properties.some((one) => one.name === name)) return []
    const { length } = seeds.filter(({ evidence }) => evidence[name] === true)
    const undecided = length === 0 ? `${why}` : undefined
    return [
      {
        ...propertyResult(name, examined(length, 'run'), undefined, undecided),
        needsOneSeed: true,
      },
    ]
  })
  return [...assertions, ...(report.verdict === 'violated' ? [] : ofOtherSeeds)]
}

function dropped(
  runner: ProgramRunner,
  { droppedInRealTime: kinds }: SessionOptions,
): TestProperty[] {
  if (runner.isVirtual || kinds.length === 0) return []
  const detail = `${kinds.join(' and ')} were left out, since the test ran in real time. If you can do without them, give --real-time or --nemesis`
  return [
    { name: 'every kind of fault is tried', verdict: 'inconclusive', detail, needsOneSeed: true },
  ]
}
