import { dirname } from 'node:path'
import { styleText } from 'node:util'
import { pluralize } from '@quorate/primitives/quantity'
import { columnsOf, labelled } from '@quorate/reports/output/text-layout'
import { styledAs } from '@quorate/reports/output/verdict-style'
import type { CaseFailure, Checked } from '@quorate/teaching/exercises/case-result'
import type { Exercise } from '@quorate/teaching/exercises/exercise'
import { diagramText } from '../counterexample/counterexample-text.ts'
import { readmeRules } from './readme-rules.ts'

const labelWidth = 16
/** Explanations are paragraphs, which are hard to read across a wide terminal. */
const maxColumns = 100

const diagramNote = `The run ends at the failure, even if the situation has more steps. Unimportant steps may be left out.
`

function row(label: string, text: string): string {
  return labelled(`  ${label}`, labelWidth, text, Math.min(columnsOf(process.stdout), maxColumns))
}

export function passedText(heading: string, stage: number, checked: Checked): string {
  const { runs, states, incompleteWorlds, deepSteps } = checked
  // Earlier rules are checked again in every stage, but count only in one that has none of its own.
  const ownRules = checked.rules.filter((rule) => rule.startsWith(`${stage}.`))
  const rules = ownRules.length > 0 ? ownRules : checked.rules
  const parts = [
    ...(rules.length > 0 ? [pluralize(rules.length, 'rule')] : []),
    ...(runs > 0 ? [pluralize(runs, 'simulated run')] : []),
    ...(states > 0 ? [`${pluralize(states, 'state')} model-checked`] : []),
    ...(incompleteWorlds > 0
      ? [`${pluralize(incompleteWorlds, 'world')} too large to search in full`]
      : []),
    ...(deepSteps > 0 ? [`${pluralize(deepSteps, 'step')} of deep search`] : []),
  ]
  return `${styledAs('held', '✓')} ${heading} (${parts.join(', ')})\n`
}

export function inconclusiveText(heading: string, because: string): string {
  const title = `${styledAs('inconclusive', '…')} ${styleText('bold', heading)}`
  return `${title}\n\n${row('inconclusive', because)}\n`
}

export function failedText(heading: string, failure: CaseFailure, exercise: Exercise): string {
  const { situation, brokenRule, property, message, shrunkTo, run } = failure
  const lines = [
    row('situation', situation),
    ...(shrunkTo === undefined ? [] : [row('shrunk to', shrunkTo)]),
    ...(brokenRule
      ? [
          row(`rule ${brokenRule.rule}`, ruleText(brokenRule.rule, exercise)),
          row('broken when', brokenRule.step),
          row('expected', brokenRule.expected),
          row('but', brokenRule.happened),
        ]
      : []),
    ...(property === undefined ? [] : [row('property', propertyText(property, exercise))]),
    ...(message === undefined ? [] : [row('what failed', message)]),
    ...run.finalStates.map((state, index) => row(index === 0 ? 'at the end' : '', state)),
  ]
  const title = `${styledAs('violated', '×')} ${styleText('bold', heading)}`
  return `${title}\n\n${lines.join('\n')}\n\n${diagramText(run.diagram)}\n${diagramNote}`
}

function ruleText(rule: string, { protocol }: Exercise): string {
  return readmeRules(dirname(protocol)).get(rule) ?? 'see README.md'
}

function propertyText(property: string, { explanations }: Exercise): string {
  const explanation = explanations[property]
  return explanation === undefined ? property : `${property}: ${explanation}`
}
