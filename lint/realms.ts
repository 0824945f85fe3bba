/**
 * The lint rule against `instanceof Map` and `instanceof Set`. Both are false for the collections of a protocol that is
 * defined in a Jest test. Such a collection would then count as an empty object, and different states as equal.
 */
import type { Plugin, Rule } from '@oxlint/plugins'

const noInstanceof: Rule = {
  meta: { type: 'problem' },
  create: (context) => ({
    BinaryExpression(node) {
      if (node.operator !== 'instanceof' || node.right.type !== 'Identifier') return
      const { name } = node.right
      if (name !== 'Map' && name !== 'Set') return
      const message = `This misses a ${name} from another realm: use is${name} of @quorate/primitives/realms.`
      context.report({ node, message })
    },
  }),
}

const plugin: Plugin = { meta: { name: 'realms' }, rules: { 'no-instanceof': noInstanceof } }

export default plugin
