import { secondsText } from '@quorate/primitives/quantity'
import type { Outcome } from './outcome.ts'
import type { DrawnMutant } from './sample.ts'

const quickSeconds = 10

export function mutantLine(mutant: DrawnMutant, { kind, seconds, because }: Outcome): string {
  const { id, subject, line, original, replacement } = mutant
  return [
    id,
    `${subject.name}.ts:${line}`.padEnd(34),
    `${abridged(original, 40)} → ${abridged(replacement, 40)}`.padEnd(60),
    kind.padEnd(11),
    secondsText(seconds * 1e6, { decimals: 1 }).padStart(7),
    abridged(because, 160),
  ].join('  ')
}

export function summaryLines(outcomes: readonly Outcome[]): string[] {
  const count = (wanted: Outcome['kind']) => outcomes.filter(({ kind }) => kind === wanted).length
  const times = outcomes
    .filter(({ kind }) => kind === 'found')
    .map(({ seconds }) => seconds)
    .sort((left, right) => left - right)
  // We cannot tell which of the undetected mutants are harmless, so every share is of all that were drawn.
  const share = (part: number) => `${part} of ${outcomes.length}`
  const median = times[Math.floor(times.length / 2)]
  const rows: [string, string | number][] = [
    ['found by plain check', share(times.length)],
    [`found within ${quickSeconds} s`, share(times.filter((one) => one <= quickSeconds).length)],
    [
      'median processor time to find one',
      median === undefined ? 'none' : secondsText(median * 1e6, { decimals: 1 }),
    ],
    ['found only by the larger budget', count('missed')],
    ['detected by nothing', count('undetected')],
    ['invalid', count('invalid')],
    ['killed at a limit of time or memory', count('killed')],
  ]
  if (count('unjudged') > 0) rows.push(['not found, and perhaps harmful', count('unjudged')])
  if (count('crashed') > 0) rows.push(['crashed Quorate or the benchmark', count('crashed')])
  if (count('false alarm') > 0)
    rows.push(['violations in an unmutated subject', count('false alarm')])
  return rows.map(([name, value]) => `${name.padEnd(48)} ${value}`)
}

function abridged(text: string, maxLength: number): string {
  const line = text.replaceAll(/\s+/g, ' ')
  return line.length > maxLength ? `${line.slice(0, maxLength - 1)}…` : line
}
