/**
 * The lint rule against spreading long lists. The arguments of a call lie on the stack, and some
 * 100,000 of them overflow it. So `push(...list)` and the like are forbidden: the list may be as long
 * as the data.
 */
import type { ESTree, Plugin, Rule } from '@oxlint/plugins'

/** The recommended replacement for each function. */
const instead: { readonly [callee: string]: string } = {
  'Math.max': 'use maxOf of @quorate/primitives/long-lists',
  'Math.min': 'use minOf of @quorate/primitives/long-lists',
  'String.fromCharCode': 'take one piece at a time',
  'String.fromCodePoint': 'take one piece at a time',
  push: 'use addAll of @quorate/primitives/long-lists',
  unshift: 'make a new list',
}

/** The advice for a call of one of these functions; undefined for any other call. */
function adviceFor({ callee }: ESTree.CallExpression): string | undefined {
  if (callee.type !== 'MemberExpression' || callee.property.type !== 'Identifier') return undefined
  const { name } = callee.property
  const owner = callee.object.type === 'Identifier' ? callee.object.name : ''
  return instead[`${owner}.${name}`] ?? instead[name]
}

const noSpread: Rule = {
  meta: { type: 'problem' },
  create: (context) => ({
    CallExpression(node) {
      const advice = adviceFor(node)
      const spread = node.arguments.find((argument) => argument.type === 'SpreadElement')
      if (advice === undefined || !spread) return
      const message = `A long list overflows the stack as arguments of a call: ${advice}.`
      context.report({ node: spread, message })
    },
  }),
}

const plugin: Plugin = { meta: { name: 'long-lists' }, rules: { 'no-spread': noSpread } }

export default plugin
