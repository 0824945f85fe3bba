import { formatInteger } from '@quorate/primitives/quantity'
import { ifUnexercised, standardPropertiesOf } from '@quorate/properties/standard-properties'
import type { Checker, Micros, Protocol, Violation } from '@quorate/protocol-api'
import {
  doubt,
  type Finding,
  type Judgement,
  judge,
  statusOf,
} from '@quorate/protocol-api/contract/verdict'
import { formatDuration, formatShare } from '@quorate/protocol-api/text/units'
import type { Plan } from '../plan/plan.ts'
import type { PropertyReport, Verdict } from '../report.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { LemmaChecker } from './lemma-checker.ts'

/** Why a run ended sooner than its scenario asks for, if it did. */
export interface Ending {
  /** Set if the run was not over. */
  readonly interrupted: string | undefined
  /** Set if the run was over, but had not reached its goal. */
  readonly shortfall: string | undefined
}

/** The facts about how a run ended. */
interface End {
  readonly nowMicros: Micros
  readonly isOver: boolean
  /** The resource limit that stopped it. */
  readonly halted: string | undefined
  /** The operation limit that ended it. */
  readonly maxOperations: number | undefined
  /** How much of its goal it reached, if not all of it. */
  readonly missed: string | undefined
}

export function endingOf({ nowMicros, isOver, halted, maxOperations, missed }: End): Ending {
  const at = formatDuration(Math.round(nowMicros / 1_000) * 1_000)
  if (!isOver) {
    return {
      interrupted:
        halted === undefined
          ? `interrupted at ${at}, before the run was over`
          : `the run was stopped at ${at}: ${halted}`,
      shortfall: undefined,
    }
  }
  const full =
    maxOperations &&
    `the run ended at ${at}, at its limit of ${formatInteger(maxOperations)} operations`
  const shortfall = missed && `the run ended after ${missed}`
  return { interrupted: undefined, shortfall: full || shortfall }
}

/**
 * The violation that the verdict names, and that is drawn and shrunk. One that ended the run takes precedence
 * over broken lemmas.
 */
export function mainViolation(properties: readonly PropertyReport[]): PropertyReport | undefined {
  const violated = properties.filter(({ witness }) => witness)
  return violated.find(({ beyond }) => !beyond) ?? violated[0]
}

/**
 * The verdict of a run, and why it is not `held`.
 * @param outside the protocol's assumptions that the run broke
 */
export function verdictOf(
  properties: readonly PropertyReport[],
  outside: readonly string[],
  { protocol, scenario }: Pick<Plan, 'protocol' | 'scenario'>,
  { interrupted, shortfall }: Partial<Ending> = {},
): Judgement {
  const violated = mainViolation(properties)
  const standard: string[] = standardPropertiesOf(protocol).flatMap(({ name, request, model }) =>
    request || model ? [] : name,
  )
  // Replies and a protocol's own properties can be right without any output, so they do not suffice.
  const isSelection = Boolean(scenario.properties?.length)
  const isEvidence = (name: string) =>
    isSelection || standard.length === 0 || standard.includes(name)
  const findings = properties.map((property): Finding => {
    const { name, witness, undecided, examined } = property
    return {
      violation:
        property === violated
          ? `${name}: ${witness?.message}${excuseOf(name, outside, protocol)}`
          : undefined,
      undecided: undecided && `${name}: ${undecided}`,
      examined: (isEvidence(name) && examined) || { count: 0 },
    }
  })
  return judge(
    [doubt(interrupted), ...findings, doubt(shortfall)],
    isSelection
      ? 'the run exercised none of the chosen properties: make it longer, or choose others'
      : ifUnexercised[protocol.shape],
  )
}

/** Why a violation need not show a bug, as the end of a sentence. */
function excuseOf(
  name: string,
  [outside]: readonly string[],
  { title, rateBounds }: Protocol,
): string {
  if (outside !== undefined) return `; outside the assumptions of ${title} (${outside})`
  const bound = rateBounds?.find(({ property }) => property === name)
  return bound
    ? `; ${title} allows this in ${formatShare(bound.maxRate)} of runs, which quorate sweep tests`
    : ''
}

/** How a property of a run is shown, and the words that go with that. */
export function outcomeOf({ witness, undecided, examined }: PropertyReport) {
  // Some reports, such as that of an assertion, do not count what was examined.
  const status = statusOf({
    violation: witness?.message,
    undecided,
    examined: examined ?? { count: 1 },
  })
  return { status, detail: witness?.message ?? undecided ?? examined?.text ?? '' }
}

/** One report for each name. If a protocol's own property has the name of a standard one, both must hold. */
export function merged(reports: readonly PropertyReport[]): PropertyReport[] {
  const byName = new Map<string, PropertyReport>()
  for (const report of reports) {
    const known = byName.get(report.name)
    const isIdle = report.held && report.examined?.count === 0
    if (!known || (known.held && !isIdle) || (report.witness && !known.witness))
      byName.set(report.name, report)
  }
  return [...byName.values()]
}

/**
 * The report on a checker's property.
 * @param obstacle why the premise of liveness is not met, if it is not
 */
export function reportOf(
  checker: Checker | LemmaChecker,
  obstacle: string | undefined,
): PropertyReport {
  const { property: name, kind, violation } = checker
  const broken = 'beyond' in checker ? checker.beyond : undefined
  if (broken) {
    const { property: _, ...beyond } = broken
    return { name, kind, held: false, witness: beyond, beyond }
  }
  const undecided = violation && kind === 'liveness' ? obstacle : checker.undecided
  if (undecided !== undefined) return { name, kind, held: false, undecided }
  if (!violation) return { name, kind, held: true }
  const { property: _, ...witness } = violation
  return { name, kind, held: false, witness }
}

/**
 * The report on a violation that the host found, such as an exception. It ends the run even if the scenario checks
 * only other properties, and the run is then inconclusive.
 */
export function assertionReportOf(
  { property: name, ...witness }: Violation,
  isChecked: boolean,
): PropertyReport {
  const report = { name, kind: 'safety', held: false } as const
  return isChecked
    ? { ...report, witness }
    : { ...report, undecided: `the run ended early: ${witness.message}` }
}

/** Whether a run has the verdict that its scenario expects, overall and for the named property. */
export function isAsExpected(
  expect: NonNullable<Scenario['expect']>,
  verdict: Verdict,
  properties: readonly PropertyReport[],
): boolean {
  const named = properties.filter(({ name }) => name === (expect.property ?? name))
  if (expect.verdict === 'violated') return named.some(({ witness }) => witness)
  if (verdict !== expect.verdict) return false
  if (expect.property === undefined) return true
  const [property] = named
  // Some properties, such as assertions, are reported only if they are broken. Without a report
  // they hold.
  return property ? outcomeOf(property).status === verdict : verdict === 'held'
}
