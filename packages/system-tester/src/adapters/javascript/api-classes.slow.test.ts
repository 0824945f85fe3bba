import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { globalRows, memberRows, moduleRows } from './testing/api-classes.ts'

/** `.ci/install-tools` installs other versions of Node.js here. */
const versions = join(import.meta.dirname, '../../../../../node_modules/.cache/versions')
const otherNodes = (existsSync(versions) ? readdirSync(versions) : [])
  .map((folder) => join(versions, folder, 'node'))
  .filter((path) => existsSync(path))

/** Before Node.js 23.5, `builtinModules` leaves out the modules that need the prefix. */
const listNames = `
  const { builtinModules, isBuiltin } = process.getBuiltinModule('node:module')
  const prefixed = Object.keys(process.binding('natives')).filter((id) => isBuiltin('node:' + id))
  const membersOf = (owner) => {
    const object = owner.startsWith('node:')
      ? process.getBuiltinModule(owner)
      : owner.split('.').reduce((parent, key) => parent?.[key], globalThis)
    const names = object ? Object.getOwnPropertyNames(object) : []
    if (owner !== 'process') for (const name in object) names.push(name)
    return names.filter((name) => !name.startsWith('_'))
  }
  console.log(JSON.stringify({
    modules: [...builtinModules, ...prefixed].map((id) => id.replace('node:', '')),
    globals: Object.getOwnPropertyNames(globalThis),
    ...Object.fromEntries(${JSON.stringify(Object.keys(memberRows))}.map((owner) => [owner, membersOf(owner)])),
  }))`

function unclassedNamesOf(node: string): string[] {
  // With `--eval`, every module would also be a global.
  const input = listNames
  const { stdout } = spawnSync(node, ['--input-type=module'], { input, encoding: 'utf8' })
  const actual: Record<string, string[]> = JSON.parse(stdout)
  const table = { modules: moduleRows, globals: globalRows, ...memberRows }
  return Object.entries(table).flatMap(([owner, rows]) => {
    const classed = new Set(rows.flatMap(([, , names]) => names.split(/\s+/)))
    return actual[owner]!.filter((name) => !classed.has(name)).map((name) => `${owner}: ${name}`)
  })
}

test('every module and every global of this Node.js has a class', () => {
  expect(unclassedNamesOf(process.execPath)).toEqual([])
})

describe.runIf(otherNodes.length > 0)(
  'on other versions (needs Node.js 20.19, 22, 24)',
  { tags: 'long' },
  () => {
    test('every module and every global has a class', () => {
      expect(otherNodes.flatMap(unclassedNamesOf)).toEqual([])
    })
  },
)
