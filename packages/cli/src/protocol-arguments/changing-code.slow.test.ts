import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { freePort } from '@quorate/jobs/testing/redis-server'
import { type Files, folderWith } from '@quorate/operating-system/testing/folder-with'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { launcher, quorateIn } from '../testing/command.ts'

const bundled = (name: string) => new URL(`${name}.js`, pathToFileURL(launcher)).href
const make = `
  import { defineProtocol } from '${bundled('index')}'
  import { protocolNamed } from '${bundled('protocols')}'
  export const make = (isBroken, more) => defineProtocol({
    ...protocolNamed('paxos'),
    name: 'mine',
    worlds: [{ name: 'one proposal', nodes: 2, commands: [{ propose: 'a', node: 0 }] }],
    invariants: [{ property: 'intact', broken: () => isBroken ? { nodes: [0], message: 'it is broken' } : undefined }],
    ...more,
  })`
const protocolWith = (flag: string, folder = '.') =>
  `import { make } from '${folder}/make.mjs'\n${flag}\nexport default make(isBroken)`
const correct = protocolWith('const isBroken = false')
const inPackage = {
  'p.mjs': protocolWith("import isBroken from 'rules'"),
  'node_modules/rules/package.json': '{ "main": "index.mjs" }',
  'node_modules/rules/index.mjs': 'export default false',
}

const projectWith = (files: Files) => folderWith({ 'make.mjs': make, ...files })

/** Runs a user's program beside these files, and returns the lines that it prints. */
async function printedBy(files: Files, program: string): Promise<string[]> {
  const main = `
    import fs from 'node:fs'
    import { assertHeld, check, compare, run, sweep, test } from '${bundled('engines')}'
    import { make } from './make.mjs'
    const quick = { steps: 0 }
    const show = async (job) => console.log(await job.then(({ verdict }) => verdict, String))
    const edit = (path) => fs.writeFileSync(path, fs.readFileSync(path, 'utf8').replace('false', 'true'))
    ${program}`
  const cwd = projectWith({ ...files, 'main.mjs': main })
  const { stdout } = await promisify(execFile)(process.execPath, ['main.mjs'], { cwd })
  return stdout.trim().split('\n')
}

test('jobs that run at once keep their protocols, although these have one name', async () => {
  const program = `
    const both = [make(true), make(false)]
    const jobs = [...both.map((one) => check(one, quick)), ...both.map((protocol) => run({ protocol }))]
    for (const job of jobs) await show(job)
    console.log((await jobs[2]).shrunk.property)
    try { assertHeld(await jobs[0]) } catch ({ message }) { console.log(message) }`
  const lines = await printedBy({}, program)
  expect(lines.slice(0, 5)).toEqual(['violated', 'held', 'violated', 'held', 'intact'])
  expect(lines[5]).toContain('it is broken')
})

const edits: ['ci' | 'long', string, Files][] = [
  ['long', 'p.mjs', { 'p.mjs': correct }],
  ['long', 'node_modules/rules/index.mjs', inPackage],
  [
    'ci',
    'flag.ts',
    {
      'p.mjs': protocolWith("const { isBroken } = await import('./flag' + '.ts')"),
      'flag.ts': 'export const isBroken: boolean = false',
    },
  ],
  [
    'long',
    'flag.json',
    {
      'p.mjs': protocolWith("import isBroken from './flag.json' with { type: 'json' }"),
      'flag.json': 'false',
    },
  ],
  [
    'ci',
    'inner.cjs',
    {
      'p.mjs': protocolWith("import isBroken from './outer.cjs'"),
      'outer.cjs': "module.exports = require('./inner.cjs')",
      'inner.cjs': 'module.exports = false',
    },
  ],
  [
    'long',
    'required.json',
    {
      'p.mjs': protocolWith(
        "import { createRequire } from 'node:module'\nconst isBroken = createRequire(import.meta.url)('./required')",
      ),
      'required.json': 'false',
    },
  ],
]
for (const [tier, path, files] of edits) {
  test(
    `the next job sees an edit of ${path}, and so do its threads`,
    longUnless(tier === 'ci'),
    async () => {
      const program = `
    await show(check('./p.mjs', quick))
    edit('${path}')
    await show(check('./p.mjs', quick))
    await show(run({ protocol: './p.mjs' }))
    await show(sweep({ scenario: { protocol: './p.mjs' }, seeds: '1-1' }, { threads: 1 }))`
      expect(await printedBy(files, program)).toEqual(['held', 'violated', 'violated', 'violated'])
    },
  )
}

test('a job sees an edit of a file that the program has imported itself', async () => {
  const files = {
    'p.mjs': protocolWith("import isBroken from './flag.cjs'"),
    'flag.cjs': 'module.exports = false',
  }
  const program = "await import('./p.mjs'); edit('flag.cjs'); await show(check('./p.mjs', quick))"
  expect(await printedBy(files, program)).toEqual(['violated'])
})

test('a path means the file that it leads to when the job is called', {
  tags: 'long',
}, async () => {
  const files = {
    'a/p.mjs': protocolWith('const isBroken = false', '..'),
    'b/p.mjs': protocolWith('const isBroken = true', '..'),
  }
  const program = `
    const jobs = ['a', 'b'].flatMap((folder) => {
      fs.symlinkSync(folder, 'link', 'junction')
      const linked = check('./link/p.mjs', quick)
      fs.unlinkSync('link')
      process.chdir(folder)
      const swept = sweep({ scenario: { protocol: './p.mjs' }, seeds: '1-1' }, { threads: 1 })
      process.chdir('..')
      return [linked, swept]
    })
    for (const job of jobs) await show(job)
    fs.rmSync('a', { recursive: true })
    await show(sweep({ scenario: { protocol: 'paxos' }, seeds: '1-1' }, { threads: 1 }))`
  expect(await printedBy(files, program)).toEqual(['held', 'held', 'violated', 'violated', 'held'])
})

test('a change that Node.js would not load is refused', async () => {
  const program = `
    await check('./p.mjs', quick)
    fs.writeFileSync('node_modules/rules/package.json', '{ "main": "other.mjs" }')
    await show(check('./p.mjs', quick))`
  const [line] = await printedBy(inPackage, program)
  expect(line).toContain('package.json changed after Node.js read it: restart the program')
})

for (const job of [
  "sweep({ scenario: { protocol: './p.mjs' }, seeds: '1-3' }, { onNotice })",
  "check('./p.mjs', { steps: 5000, onNotice })",
  "compare({ protocols: ['./p.mjs'] }, { onNotice })",
]) {
  test(
    `an edit before a thread starts is refused: ${job}`,
    longUnless(!job.startsWith('check')),
    async () => {
      // The warning about the broken tsconfig.json comes just after the file is loaded.
      const files = {
        'p.mjs': `import './typed.ts'\n${correct}`,
        'typed.ts': 'export enum Kind { one }',
        'tsconfig.json': '{ "extends": "./missing.json" }',
        'make.mjs': make.replace('paxos', 'raft').replace('propose:', 'write:'),
      }
      expect(
        await printedBy(files, `const onNotice = () => edit('p.mjs'); await show(${job})`),
      ).toEqual([
        'UsageError: ./p.mjs or a file that it imports changed while it was in use: start again',
      ])
    },
  )
}

test('an edit behind a required ES module is refused', async () => {
  const files = {
    ...inPackage,
    'p.cjs': "require('quorate'); module.exports = require('./p.mjs').default",
  }
  const program = `
    await show(check('./p.cjs', quick))
    edit('node_modules/rules/index.mjs')
    await show(check('./p.cjs', quick))`
  expect(await printedBy(files, program)).toEqual([
    'held',
    expect.stringContaining('index.mjs changed after Node.js read it'),
  ])
})

test('a file may run a job while it loads', async () => {
  const outer = protocolWith(`import { run } from 'quorate/engines'
    const isBroken = (await run({ protocol: './p.mjs' })).verdict === 'held'`)
  const files = { 'p.mjs': correct, 'outer.mjs': outer }
  expect(await printedBy(files, "await show(check('./outer.mjs', quick))")).toEqual(['violated'])
})

test('the next test sees an edit of its workload', { tags: 'long' }, async () => {
  const folder = temporaryFolder()
  await quorateIn(folder, 'new', 'node', '--node', 'js')
  const files = {
    'node.mjs': readFileSync(join(folder, 'node.mjs'), 'utf8'),
    'w.mjs': `export default {
      requests: () => () => ({ type: 'echo', echo: 1 }),
      properties: { intact: () => false ? { message: 'it is broken' } : undefined },
    }`,
  }
  const program = `
    const options = { bin: 'node.mjs', workload: './w.mjs', nodeCount: 1, shrink: false }
    await show(test(options)); edit('w.mjs'); await show(test(options))`
  expect(await printedBy(files, program)).toEqual(['held', 'violated'])
})

test('a sweep resumes only while the packages that its protocol imports are the same', async () => {
  const folder = projectWith(inPackage)
  const sweep = () =>
    quorateIn(
      folder,
      'sweep',
      './p.mjs',
      '--runs',
      '3',
      '--threads',
      '1',
      '--results',
      'results.jsonl',
    )
  await sweep()
  expect((await sweep()).stderr).toContain('has 3 of 3 runs')
  writeFileSync(join(folder, 'node_modules/rules/index.mjs'), 'export default true')
  expect(await sweep()).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('Ignoring 3 results'),
  })
})

test('a sweep of a protocol that reads a file starts over, unless it is told to resume', async () => {
  const folder = projectWith({
    ...inPackage,
    'node_modules/rules/index.mjs': `import { readFileSync } from 'node:fs'
      export default JSON.parse(readFileSync('is-broken.json', 'utf8'))`,
    'is-broken.json': 'false',
  })
  const sweep = (...more: string[]) =>
    quorateIn(folder, 'sweep', './p.mjs', '--runs', '3', '--threads', '1', ...more)
  const first = await sweep()
  expect(first.exitCode).toBe(0)
  const [, path = ''] = /interruption, add --results (\S+)/.exec(first.stderr) ?? []
  // A command that is refused sets no results aside.
  const refused = [
    'sweep',
    './p.mjs',
    '--runs',
    '3',
    '--engine',
    'bullmq',
    '--redis',
    `redis://127.0.0.1:${await freePort()}`,
  ]
  expect((await quorateIn(folder, ...refused)).stderr).toContain('Results are kept')
  expect((await sweep('--results', path)).stderr).toContain('has 3 of 3 runs')
  writeFileSync(join(folder, 'is-broken.json'), 'true')
  expect((await sweep()).exitCode).toBe(1)
  expect(await sweep('--results', path)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('has 3 of 3 runs'),
  })
})

test('an unknown key ends a command with exit code 2', async () => {
  const folder = projectWith({ 'p.mjs': correct.replace('make(isBroken', "$&, { titel: 'Mine' }") })
  const { exitCode, stderr } = await quorateIn(folder, 'sweep', './p.mjs', '--runs', '2')
  expect(stderr).toContain("unknown key 'titel': rename or remove it (Did you mean title?)")
  expect(exitCode).toBe(2)
})
