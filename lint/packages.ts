/**
 * The lint rule for imports between packages: a package's source may import only the packages in its `dependencies`,
 * and only by their names. `packages.test.ts` checks that those dependencies go one way. Portable code may import only
 * portable code, because the rules of determinism apply to nothing else.
 */
import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import type { Plugin, Rule } from '@oxlint/plugins'
import portable from '../tsconfig.portable.json' with { type: 'json' }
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

/** @param path relative to `packages`, with or without its extension */
function isPortable(path: string): boolean {
  const stem = (text: string) => `${text.replace(/\.ts$|\/\*\*.*/, '')}/`
  return portable.include.some((listed) => stem(`packages/${path}`).startsWith(stem(listed)))
}

function packageViolation(root: string, file: string, source: string): string | undefined {
  if (source.startsWith('.')) {
    const isInOtherPackage = /^\.\.\/\w/.test(posix.join(posix.dirname(file), source))
    return isInOtherPackage ? 'Import another package by its name.' : undefined
  }
  const [found, name = '', path = ''] = /^(@quorate\/[^/]+|quorate)(\/.*)?$/.exec(source) ?? []
  if (found === undefined) return undefined
  if (!dependenciesOf(root).includes(name))
    return `${name} is not among the dependencies in this package's package.json.`
  const target = `${posix.basename(name)}${path.startsWith('/data/') ? '' : '/src'}${path}`
  if (isPortable(`${posix.basename(root)}/${file}`) && !isPortable(target))
    return `Portable code may not import ${source}: see tsconfig.portable.json.`
  return undefined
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
