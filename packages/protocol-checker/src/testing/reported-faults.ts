// A fault that a report treats as tried must be one that the observer saw.
import { type DeclaredFault, faultWords } from '@quorate/protocol-api/system-model/declared-faults'
import type { CheckReport } from '../check-report.ts'
import {
  allowedChannelFaults,
  crashesOfModelChecker,
  groupsOf,
  mayCrash,
  mayRestart,
  possibleSizes,
} from './declared-model.ts'
import type { Observer, Source } from './observer.ts'
import type { Declaration } from './random-declaration.ts'

/** The beginnings of the observer's words for each kind of fault. It cannot see the kinds that have none. */
const occurrences: { readonly [Fault in DeclaredFault]: readonly string[] } = {
  crash: ['a crash'],
  restart: ['a restart'],
  lostWrite: [],
  lostWithSender: ['a message lost with its sender'],
  loss: ['a lost message', 'a message lost with its sender'],
  duplication: ['a duplicated message'],
  reordering: ['a reordered message'],
  delay: [],
  byzantine: ['a Byzantine node'],
  drift: ['the fastest clock', 'the slowest clock'],
  jump: ['a clock jump'],
}

/** Notes a departure for each of these faults that the observer could have seen in the source's runs, but did not. */
export function checkReportedAsTried(
  { readsClock }: Declaration,
  observer: Observer,
  source: Source,
  tried: readonly DeclaredFault[],
): Promise<void> {
  const occurred = [...observer.occurredIn(source.name)]
  return observer.during(source, () => {
    for (const fault of tried) {
      const words = occurrences[fault]
      if (words.length === 0 || (!readsClock && (fault === 'drift' || fault === 'jump'))) continue
      if (!occurred.some((one) => words.some((start) => one.startsWith(start))))
        observer.depart(`the report treats ${faultWords[fault]} as tried, but none occurred`)
    }
  })
}

/** The declared faults that a monitor can see in a search, and that the report's list of untried faults leaves out. */
export function treatedAsTried(
  declaration: Declaration,
  untried: CheckReport['untriedFaults'] = [],
): DeclaredFault[] {
  const { duplicate, reorder } = allowedChannelFaults(declaration)
  const crashes = crashesOfModelChecker(declaration)
  const groups = possibleSizes(declaration).flatMap((size) => groupsOf(declaration, size) ?? [])
  const declared: (DeclaredFault | false)[] = [
    groups.some((group) => mayCrash(group, crashes)) && 'crash',
    // A report that lists crashes does not list restarts too.
    groups.some((group) => mayRestart(group, crashes)) &&
      !untried.includes(faultWords.crash) &&
      'restart',
    duplicate && 'duplication',
    reorder && 'reordering',
    declaration.family === 'byzantine' &&
      groups.some(({ tolerated }) => tolerated > 0) &&
      'byzantine',
  ]
  return declared
    .filter((fault) => fault !== false)
    .filter((fault) => !untried.includes(faultWords[fault]))
}
