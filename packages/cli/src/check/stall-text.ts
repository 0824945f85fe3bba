import { styleText } from 'node:util'
import { shellWord } from '@quorate/primitives/shell-word'
import { standardPropertiesOf } from '@quorate/properties/standard-properties'
import type { Protocol } from '@quorate/protocol-api'
import type { CheckReport } from '@quorate/protocol-checker/check-report'
import type { CheckSubject } from '@quorate/protocol-checker/check-subject'
import { labelled, labelledCommand } from '@quorate/reports/output/text-layout'

/**
 * How to go on after a violation of liveness. The check stops there, and so hides any bug in safety.
 * @param typed the words of the command that was run
 */
export function stallLines(
  { verdict, properties }: CheckReport,
  { protocol }: CheckSubject,
  typed: readonly string[],
  columns: number,
): string[] {
  const violated = properties.filter(({ held, undecided }) => !held && !undecided)
  const stall = violated.find(({ kind }) => kind === 'liveness')
  const isUnsafe = violated.some(({ kind }) => kind === 'safety')
  if (!protocol || verdict !== 'violated' || !stall || isUnsafe) return []
  const safety = properties.filter(({ kind }) => kind === 'safety')
  const names = new Set(safety.map(({ name }) => name))
  const lines = [
    ...safetyAloneLines([...names], typed, columns),
    ...replacementLines(protocol, stall.name, columns),
  ]
  return lines.length === 0 ? [] : [styleText('bold', 'How to go on'), ...lines]
}

function safetyAloneLines(names: string[], typed: readonly string[], columns: number): string[] {
  if (names.length === 0) return []
  const words = [...withoutSelection(typed), ...names.flatMap((name) => ['--property', name])]
  const advice =
    'The check stopped at this stall, which may hide a bug in safety. To check safety alone:'
  return [
    labelled('', 2, advice, columns),
    labelledCommand('', 4, words.map(shellWord).join(' '), columns),
  ]
}

/** Only a standard property needs to be replaced, since authors can edit their own. */
function replacementLines(protocol: Protocol, stalled: string, columns: number): string[] {
  if (!standardPropertiesOf(protocol).some(({ name }) => name === stalled)) return []
  const advice =
    'If the protocol stalls here by design, declare what it promises instead (see docs/reference/protocol-definition.md):'
  return [
    labelled('', 2, advice, columns),
    `    goals: [{ property, whenever, eventually, replaces: '${stalled}' }]`,
  ]
}

/** The command without the flags that choose its properties. */
function withoutSelection(words: readonly string[]): string[] {
  return words.filter(
    (word, i) => !/^--(liveness$|property($|=))/.test(word) && words[i - 1] !== '--property',
  )
}
