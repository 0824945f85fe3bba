import { ImpossibleOpening, UnsoundProtocol } from '@quorate/core/model-checker'
import { foundCounterexample } from '../check/check-counterexample.ts'
import { checkReport } from '../check/check-report.ts'
import { type CheckedWorld, protocolSubject } from '../check/check-subject.ts'
import { searchChoice } from '../check/search-choice.ts'
import { searchWorld } from '../check/search-world.ts'
import type { Job } from '../job.ts'
import { UsageError } from '../usage-error.ts'
import { type CaseResult, neverReached } from './case-result.ts'
import type { WorldCase } from './exercise.ts'

/** A correct node that sends more messages than necessary can have far more states, and a stage must still end soon. */
const maxStates = 300_000

/** Model-checks one world of a stage. */
export async function checkWorldCase(
  protocol: string,
  given: WorldCase,
  job: Job,
): Promise<CaseResult> {
  try {
    return await explored(protocol, given, job)
  } catch (error) {
    if (error instanceof UnsoundProtocol) {
      const message = `${error.message}. Look for Date, Math.random, state outside the declared fields, a change to a message, or a method that calls itself without end`
      return { kind: 'failed', situation: given.situation, message }
    }
    if (!(error instanceof UsageError && error.cause instanceof ImpossibleOpening)) throw error
    const reason = error.message.replace(/^.*, because /, '')
    const message = `your nodes did not get into this situation, because at one of its steps ${reason}. Compare the timers that they set and the messages that they send with README.md`
    return { kind: 'failed', situation: given.situation, message }
  }
}

async function explored(
  protocol: string,
  { situation, reaches, world: given }: WorldCase,
  job: Job,
): Promise<CaseResult> {
  const subject = protocolSubject(protocol, {
    world: { ...given, name: situation, bounds: { ...given.bounds, states: maxStates } },
    isCustom: false,
    change: (world) => world,
    liveness: false,
  })
  const world = subject.worlds[0] as CheckedWorld
  const choice = searchChoice({ search: 'breadth-first' })
  const searched = await searchWorld(protocol, world, choice, job)
  const { violation, sometimes, uniqueStates, complete } = searched.result
  if (violation) {
    const outcome = { searched: [{ world, searched }], skipped: [] }
    const found = foundCounterexample(checkReport(subject, choice.name, outcome, false))
    return {
      kind: 'failed',
      situation,
      property: violation.property,
      message: violation.message,
      ...(found && { diagram: found.diagram, replay: found.replay }),
    }
  }
  if (!sometimes.some(({ property, depth }) => property === reaches && depth !== undefined)) {
    const limits = Object.entries(given.atMost ?? {}).map(
      ([field, max]) => `. The search skips states in which ${field} is above ${max}`,
    )
    const message = neverReached(reaches) + limits.join('')
    return { kind: 'failed', situation, message }
  }
  return { kind: 'passed', runs: 0, states: uniqueStates, incompleteWorlds: complete ? 0 : 1 }
}
