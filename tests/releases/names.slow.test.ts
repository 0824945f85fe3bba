import { readFileSync } from 'node:fs'
import { nodeUsage } from '@quorate/cluster/config/node-options'
import { catalogue } from '@quorate/core/protocols'
import { Command } from 'commander'
import { expect, test } from 'vitest'
import { addCommands } from '../../packages/cli/src/commands.ts'

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8')
const publicApi = read('../../scripts/api/public-api.txt')
const protocol = (name = '') => catalogue.find((one) => one.name === name)
const program = new Command('quorate')
await addCommands(program, () => true)

/** The names of an object and of its prototypes. */
function propertyNames(object: object | null): string[] {
  if (object === null) return []
  return [...Object.getOwnPropertyNames(object), ...propertyNames(Object.getPrototypeOf(object))]
}

type Names = readonly string[] | undefined

/** What this version offers, for each kind of line in `names.txt`. */
const offered: Record<string, (owner: string[]) => Names | Promise<Names>> = {
  paths: () => Object.keys(JSON.parse(read('../../package.json')).exports),
  values: async ([entry = '']) => Object.keys(await import(entry)),
  types: ([entry]) =>
    publicApi.split(`module '${entry}' {`)[1]?.split('}')[0]?.match(/\w+$/gm) ?? [],
  members: async ([entry = '', name = '']) => {
    const type = (await import(entry))[name]
    const statics = propertyNames(type).map((key) => `.${key}`)
    return [...statics, ...propertyNames(type.prototype).map((key) => `#${key}`)]
  },
  mutants: ([name]) => protocol(name) && (protocol(name)?.mutants ?? []).map((one) => one.name),
  parameters: ([name]) => Object.keys(protocol(name)?.node.schema.parameters ?? {}),
  'node-flags': () => nodeUsage.match(/--[\w-]+/g) ?? [],
  // A flag that takes a value ends in `=`.
  flags: ([, ...words]) =>
    words
      .reduce<Command | undefined>(
        (parent, word) => parent?.commands.find((one) => one.name() === word),
        program,
      )
      ?.options.flatMap(({ short, long, required }) =>
        [short, long].map((flag) => `${flag}${required ? '=' : ''}`),
      ),
}

// Each line is `KIND OWNER: NAME...`. Unlike the snapshot of the API, this file is never regenerated.
const lines = read('testing/names.txt').trim().split('\n')

test.for(Object.entries(offered))('all released %s still exist', async ([kind, namesOf]) => {
  const ofKind = lines.filter((line) => line.split(/[ :]/)[0] === kind)
  expect(ofKind).not.toEqual([])
  for (const line of ofKind) {
    const [[, ...owner] = [], names = []] = line.split(':').map((part) => part.match(/\S+/g) ?? [])
    const current = await namesOf(owner)
    const missing = current && names.filter((name) => !current.includes(name))
    expect.soft(missing, owner.join(' ')).toEqual([])
  }
})
