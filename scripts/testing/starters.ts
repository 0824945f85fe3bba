import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { breakPace } from '../../packages/cli/src/testing/broken-pace.ts'
import type { Project } from './project.ts'
import { importOfModules, modules } from './user-modules.ts'

/** Runs what `quorate new` writes for a protocol, a chain, an exercise and a node. */
export async function runStarters(project: Project): Promise<void> {
  const quorate = async (words: string, folder = '.') => {
    const result = await project.run('quorate', words.split(' '), folder)
    expect(result.stderr).not.toMatch(/warning/i)
    return result
  }
  const expectHeld = async (words: string) =>
    expect(await quorate(words)).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/held/),
    })

  await quorate('new my-protocol')
  expect(await quorate('check ./my-protocol.ts')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/agreement/i),
  })
  await quorate('new my-chain --chain')
  const finding = breakPace(join(project.folder, 'my-chain.ts'))
  expect(await quorate('incentives ./my-chain.ts --threads 1')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining(finding),
  })
  // An exercise is a package of its own inside the project, and its README says to run `npx quorate` there.
  await quorate('new my-raft --exercise raft')
  expect(await project.run('npx', ['--no', 'quorate', 'check', '.'], 'my-raft')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('Passed 0 of 9 stages'),
  })
  await quorate('new my-node --node js')
  await expectHeld('test -w echo --bin my-node.mjs --nodes 1')

  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(project.folder, path)), { recursive: true })
    writeFileSync(join(project.folder, path), text)
  }
  const withModules = (file: string) =>
    importOfModules + readFileSync(join(project.folder, file), 'utf8').replace(/^#!.*/, '')
  for (const [path, text] of Object.entries(modules)) write(path, text)
  write('protocol.ts', withModules('my-protocol.ts'))
  write('node.ts', withModules('my-node.mjs'))
  const runTypeScript = async () => {
    // A sweep loads the file in a thread too.
    await expectHeld('sweep ./protocol.ts --runs 1 --threads 1')
    await expectHeld('test -w echo --bin node.ts --nodes 1')
  }
  await runTypeScript()
  write('package.json', '{ "type": "module" }')
  await runTypeScript()
  rmSync(join(project.folder, 'package.json'))
  await runTypeScript()
}
