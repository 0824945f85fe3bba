import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { apiChanges } from './api-changes.ts'
import { apiText } from './public-api.ts'

const index = `export { World } from './world.ts';
export type { Report } from './world.ts';`
const world = `import type { Network as Links } from './network.ts';
export declare class World {
    #private;
    private readonly secret;
    readonly network: Links;
    advance(limit: number): import("./network.ts").Ended;
}
export interface Report {
    readonly metrics: {
        readonly bytes: number;
    };
}
export declare function internal(): void;`
const network = `export declare class Network {
    isolate(endpoint: number): void;
    readonly neighbours: number[][];
}
export type Ended = 'time' | 'stopped';`

function apiOf(files: { readonly [name: string]: string }): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-api-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, text] of Object.entries({ index, world, network, ...files }))
    writeFileSync(join(folder, `${name}.d.ts`), text)
  return apiText(new Map([['library', join(folder, 'index.d.ts')]]))
}

test('the snapshot lists the public API, sorted, and nothing private', () => {
  expect(apiOf({})).toBe(`module 'library' {
    type Report
    World
}
type Ended = 'time' | 'stopped'
class Network {
    isolate(endpoint: number): void
    readonly neighbours: number[][]
}
interface Report {
    readonly metrics: {
        readonly bytes: number
    }
}
class World {
    advance(limit: number): Ended
    readonly network: Links
}
`)
})

test('moving a declaration to another file changes nothing', () => {
  const moved = { world: world.replaceAll('./network', './links'), links: network, network: '' }
  expect(apiOf(moved)).toBe(apiOf({}))
})

test('the changes name each member, also of a class that is not exported', () => {
  const after = apiOf({
    index: "export type { Report, World } from './world.ts';",
    network: network
      .replace('endpoint: number', 'endpoints: number[]')
      .replace(/.*neighbours.*\n/, ''),
    world: world.replace('bytes: number;', 'bytes: number;\n        readonly givenUp: number;'),
  })
  expect(apiChanges(apiOf({}), after)).toEqual([
    'removed  Network.neighbours',
    "changed  'library'.World\n    - World\n    + type World",
    'changed  Network.isolate\n    - isolate(endpoint: number): void\n    + isolate(endpoints: number[]): void',
    'added    Report.metrics.givenUp\n    + readonly givenUp: number',
  ])
})
