/**
 * The lint rule for imports between packages: a package's source may import only the packages in its `dependencies`,
 * and only by their names. `packages.test.ts` checks that those dependencies go one way.
 */
import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import type { Plugin, Rule } from '@oxlint/plugins'
import { checkImports } from './imports.ts'

const dependenciesByPackage = new Map<string, string[]>()

/** @param root the folder of a package */
export function dependenciesOf(root: string): string[] {
  const names =
    dependenciesByPackage.get(root) ??
    Object.keys(JSON.parse(readFileSync(`${root}/package.json`, 'utf8')).dependencies ?? {})
  dependenciesByPackage.set(root, names)
  return names
}

function packageViolation(root: string, file: string, source: string): string | undefined {
  if (source.startsWith('.')) {
    // The lab also imports the examples, which are in no package.
    const isInOtherPackage = /^\.\.\/\w/.test(posix.join(posix.dirname(file), source))
    return isInOtherPackage ? 'Import another package by its name.' : undefined
  }
  const [name] = /^(@quorate\/[^/]+|quorate(?=\/|$))/.exec(source) ?? []
  if (name === undefined || dependenciesOf(root).includes(name)) return undefined
  return `${name} is not among the dependencies in this package's package.json.`
}

const onlyDependencies: Rule = {
  meta: { type: 'problem' },
  create: (context) => checkImports(context, packageViolation),
}

const plugin: Plugin = {
  meta: { name: 'packages' },
  rules: { 'only-dependencies': onlyDependencies },
}

export default plugin
