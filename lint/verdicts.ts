/** The lint rule that leaves the verdict `held` to `contract/verdict.ts`, which requires evidence for it. */
import type { ESTree, Plugin, Rule } from '@oxlint/plugins'

/** Whether a value is stored, returned or chosen. An argument or an element of a list is only a label. */
function isProduced(node: ESTree.Node): boolean {
  const { parent } = node
  if (!parent) return false
  if (/^TS(As|Satisfies)Expression$/.test(parent.type)) return isProduced(parent)
  if ('value' in parent) return parent.value === node
  return /^(Return|ArrowFunction|Yield|Conditional|Logical|Variable|Assignment)/.test(parent.type)
}

const message = "Only contract/verdict.ts may produce 'held': pass what was examined to its judge."

const heldNeedsEvidence: Rule = {
  meta: { type: 'problem' },
  create: (context) => ({
    Literal(node) {
      if (node.value === 'held' && isProduced(node)) context.report({ node, message })
    },
  }),
}

const plugin: Plugin = { meta: { name: 'verdicts' }, rules: { 'no-held': heldNeedsEvidence } }

export default plugin
