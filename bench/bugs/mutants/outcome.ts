import { join } from 'node:path'
import { runTask } from './run-task.ts'
import { bugsFolder, type Subject } from './subjects.ts'
import type { Task, Violation } from './task.ts'

export interface Outcome {
  /**
   * `found` and `missed` are the harmful mutants: plain check showed a violation, or only the larger budget did.
   * `unjudged` ones were not found, and got no larger budget. A `false alarm` is a violation in the unmutated
   * subject, which is correct.
   */
  readonly kind:
    | 'found'
    | 'missed'
    | 'undetected'
    | 'unjudged'
    | 'invalid'
    | 'killed'
    | 'crashed'
    | 'false alarm'
  /** The processor time of plain check. */
  readonly seconds: number
  readonly because: string
}

/** In seconds of processor time. */
export interface Budgets {
  /** Aborts plain check, and skips the larger budget. */
  readonly plainSeconds: number | undefined
  readonly largerSeconds: number
}

/** About three times what plain check takes if it finds nothing. */
const maxPlainSeconds = 300
/** An engine that has not stopped this long after its budget is taken to loop. */
const graceSeconds = 20
/** Plain check spends most of its time on searches, so chaos gets more. */
const shares = [
  ['chaos', 0.6],
  ['deep search', 0.4],
] as const

export async function outcomeOf(
  file: string,
  subject: Subject,
  { plainSeconds, largerSeconds }: Budgets,
): Promise<Outcome> {
  const plain = await runTask(taskOf('plain check', file, subject, plainSeconds))
  if (plain.kind !== 'ended') return plain
  const { seconds } = plain
  const [violation] = plain.violations
  if (violation) return { kind: 'found', seconds, because: violation.because }
  if (plainSeconds !== undefined)
    return { kind: 'unjudged', seconds, because: plain.isAborted ? 'aborted' : 'no violation' }
  return { ...(await withLargerBudget(file, subject, largerSeconds)), seconds }
}

/** The violation that plain check or the larger budget finds in a subject without a mutation. */
export async function falseAlarmIn(
  subject: Subject,
  budgets: Budgets,
): Promise<string | undefined> {
  const { kind, because } = await outcomeOf(join(bugsFolder, subject.path), subject, budgets)
  return kind === 'found' || kind === 'missed' || kind === 'false alarm' ? because : undefined
}

async function withLargerBudget(
  file: string,
  subject: Subject,
  seconds: number,
): Promise<Omit<Outcome, 'seconds'>> {
  let kind: Outcome['kind'] = 'undetected'
  const notes: string[] = []
  for (const [engine, share] of shares) {
    const result = await tryEngine(engine, file, subject, share * seconds)
    if (result.kind === 'missed' || result.kind === 'false alarm')
      return { ...result, because: `${engine}: ${result.because}` }
    // The deep search refuses some correct subjects too, which says nothing about the mutant.
    if (result.kind === 'killed' || result.kind === 'crashed') kind = result.kind
    if (result.because) notes.push(`${engine}: ${result.because}`)
  }
  return { kind, because: notes.join('; ') }
}

/** After a violation, the same engine tries the unmutated subject, with twice the time. */
async function tryEngine(
  engine: Task['engine'],
  file: string,
  subject: Subject,
  seconds: number,
): Promise<Omit<Outcome, 'seconds'>> {
  const result = await runTask(taskOf(engine, file, subject, seconds))
  if (result.kind !== 'ended') return result
  const suspects = result.violations
  const [harm] = suspects
  if (!harm) return { kind: 'undetected', because: '' }
  const unmutated = taskOf(engine, join(bugsFolder, subject.path), subject, 2 * seconds)
  const baseline = await runTask({ ...unmutated, suspects })
  if (baseline.kind !== 'ended')
    return { kind: 'crashed', because: `the unmutated subject: ${baseline.because}` }
  const [alarm] = baseline.violations
  if (alarm) return { kind: 'false alarm', because: `the unmutated subject: ${textOf(alarm)}` }
  return { kind: 'missed', because: textOf(harm) }
}

function textOf({ seed, because }: Violation): string {
  return `${seed ? `seed ${seed}: ` : ''}${because}`
}

function taskOf(
  engine: Task['engine'],
  file: string,
  { parameters, counts }: Subject,
  budgetSeconds: number | undefined,
): Task {
  const maxSeconds = budgetSeconds === undefined ? maxPlainSeconds : budgetSeconds + graceSeconds
  return { engine, file, parameters, counts, budgetSeconds, maxSeconds }
}
