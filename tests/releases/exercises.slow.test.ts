// An exercise's folder has its own copy of the checks, which name properties by the identifiers of their release.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { quorateIn } from '../../packages/cli/src/testing/command.ts'
import { bytesOf, copyOf, expectUnchanged } from './testing/released-files.ts'

const exercises = '0.8.0/exercises'

function solutionOf(name: string): string {
  const file = `../../packages/cli/src/exercises/testing/${name}-solution.ts`
  return readFileSync(new URL(file, import.meta.url), 'utf8')
}

/** Checks a stage with the given node, and checks that the command changes no file of the exercise. */
async function checkWith(copy: string, name: string, node: string, words: readonly string[]) {
  const nodeFile = join(copy, `my-${name}/node.ts`)
  writeFileSync(nodeFile, node)
  const result = await quorateIn(copy, 'check', ...words)
  expect(readFileSync(nodeFile, 'utf8')).toBe(node)
  writeFileSync(nodeFile, bytesOf(`${exercises}/my-${name}/node.ts`))
  expectUnchanged(copy, exercises)
  return result
}

test.for([
  ['paxos', 'ballot is 3'],
  ['raft', 'the election timer is running afterwards'],
] as const)('the unfinished node of %s breaks rule 1.1', async ([name, expected]) => {
  const copy = copyOf(exercises)
  const { exitCode, stdout, stderr } = await quorateIn(copy, 'check', `./my-${name}`)
  expect(exitCode, stderr).toBe(1)
  expect(stdout).toContain('× Stage 1: elect a leader')
  expect(stdout).toMatch(/^ +rule 1\.1 /m)
  expect(stdout).toMatch(new RegExp(`^ +expected +${expected}$`, 'm'))
  expectUnchanged(copy, exercises)
})

// These are the stages whose worlds list a property by an old identifier.
for (const [name, stage, states, runsInCi] of [
  ['paxos', 2, '3,761', false],
  ['paxos', 3, '639', false],
  ['paxos', 4, '227,062', false],
  ['paxos', 6, '11,068', false],
  ['raft', 4, '1,648', true],
] as const) {
  test(`a solution of ${name} passes stage ${stage}`, longUnless(runsInCi), async () => {
    const words = [`./my-${name}`, '--stage', String(stage)]
    const result = await checkWith(copyOf(exercises), name, solutionOf(name), words)
    expect(result.exitCode, result.stdout + result.stderr).toBe(0)
    expect(result.stdout).toContain(`✓ Stage ${stage}:`)
    expect(result.stdout).toContain(` ${states} states model-checked`)
  })
}

/** Stage 3 of Paxos without its scripted runs, which would report a mistake before the model checker does. */
const onlyWorlds = `
import { stages as all } from '../my-paxos/stages.ts'
export * from '../my-paxos/stages.ts'
export { default } from '../my-paxos/stages.ts'
export const stages = all.with(2, { ...all[2], cases: all[2].cases.filter((one) => one.world) })
`

// A solution would also pass if the model checker ignored the old identifier.
test('a world that lists agreement by its old identifier still finds two decisions', async () => {
  const copy = copyOf(exercises)
  mkdirSync(join(copy, 'worlds'))
  writeFileSync(join(copy, 'worlds/stages.ts'), onlyWorlds)
  const node = solutionOf('paxos').replace('this.highestVote?.value ?? ', '')
  const result = await checkWith(copy, 'paxos', node, ['./worlds', '--stage', '3'])
  expect(result.exitCode, result.stderr).toBe(1)
  expect(result.stdout).toMatch(/^ +property +agreement: No two nodes may decide different values/m)
})
