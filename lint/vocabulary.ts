/** The lint rule that keeps retired words out of identifiers, comments and strings. */
import type { Plugin, Rule } from '@oxlint/plugins'
import { retiredWordsIn } from './retired-words.ts'

const noRetiredWords: Rule = {
  meta: { type: 'suggestion' },
  create: (context) => ({
    Program() {
      for (const { line, message } of retiredWordsIn(context.sourceCode.text)) {
        context.report({ loc: { start: { line, column: 0 }, end: { line, column: 1 } }, message })
      }
    },
  }),
}

const plugin: Plugin = {
  meta: { name: 'vocabulary' },
  rules: { 'no-retired-words': noRetiredWords },
}

export default plugin
