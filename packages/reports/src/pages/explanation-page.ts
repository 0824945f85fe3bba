import type { Explanation } from '../explanation/explanation.ts'
import { explanationHtml, explanationStyle } from '../explanation/explanation-html.ts'
import { verdictWords } from '../output/verdict-style.ts'
import { page, type Section } from './page.ts'

/** A page that begins with the explanation of a violation. */
export function explanationPage(
  explanation: Explanation,
  sections: readonly Section[],
  foot: string,
  verdict: keyof typeof verdictWords = 'violated',
): string {
  const title = `${verdictWords[verdict]}: ${explanation.property}`
  return page(title, explanation.summary, sections, foot, explanationMarkup(explanation))
}

/** The parts of an explanation that follow its summary, with their style. */
export function explanationMarkup(explanation: Explanation): string {
  const { command } = explanation
  const typed = command === undefined ? {} : { command: `npx ${command}` }
  return `<style>${explanationStyle}</style>${explanationHtml({ ...explanation, ...typed })}`
}
