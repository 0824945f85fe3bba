import { percentText } from '@quorate/primitives/quantity'
import { unconfirmedText, violationText } from './answers.ts'
import type { IncentivesReport } from './incentives-report.ts'
import type { ChainViolation } from './violations.ts'

/** Something that is wrong with the chain's rules. */
export interface Finding {
  readonly title: string
  readonly sentences: readonly string[]
  /** The runs that show it. */
  readonly commands: readonly string[]
}

export function findingsOf(report: IncentivesReport): Finding[] {
  const { violations, unconfirmed, accepted, paceAttacks } = report
  const findings = [...violations.map(confirmedFinding), ...unconfirmed.map(unconfirmedFinding)]
  if (paceAttacks?.fastest && !violations.some(({ failure }) => failure === 'fast')) {
    const { explanation, command, hashShare, speed } = paceAttacks.fastest
    const title = `An attacker with ${percentText(hashShare)} of the hash power makes blocks come ${speed.toFixed(1)} times too fast.`
    const sentences = [
      explanation,
      'That is no violation, because the property ‘pace’ allows a factor of ten.',
    ]
    findings.push({ title, sentences, commands: [command] })
  }
  const harmful = accepted.filter(({ isHarmless }) => !isHarmless)
  if (harmful.length === 0) return findings
  const sentences = [
    `It does not reject ${harmful.map(({ what }) => what).join(', or ')}.`,
    'The attacker was allowed to make such blocks.',
  ]
  const title = 'The rule valid accepts blocks that no honest node makes.'
  return [...findings, { title, sentences, commands: [] }]
}

/** What `valid` accepts to no effect; undefined if there is nothing. */
export function harmlessText({ accepted }: IncentivesReport): string | undefined {
  const harmless = accepted.filter(({ isHarmless }) => isHarmless).map(({ what }) => what)
  if (harmless.length === 0) return undefined
  return `The chain accepts ${harmless.join(', and ')}. That did no harm, because no rule reacted to the attacker’s false timestamps.`
}

function confirmedFinding(violation: ChainViolation): Finding {
  const { explanation, property, message, command, fromHashShare, hashShare } = violation
  const sentences = [
    explanation,
    ...(fromHashShare < hashShare
      ? [
          `The search, whose runs are longer, saw this from ${percentText(fromHashShare, { maxDecimals: 2 })}.`,
        ]
      : []),
    `The following run violates the property ‘${property}’: ${message}.`,
  ]
  return { title: violationText(violation), sentences, commands: [command] }
}

function unconfirmedFinding(violation: ChainViolation): Finding {
  const { explanation, message, command } = violation
  const sentences = [
    explanation,
    `In the search, ${message}.`,
    'The following run did not show that. Try it with other seeds, or a larger --until.',
  ]
  return { title: unconfirmedText(violation), sentences, commands: [command] }
}
