// Runs CI in a small repository with our folder names, with real git, npm and Vitest.

import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../packages/operating-system/src/testing/temporary-folder.ts'
import { longTag } from './long-tag.ts'

const root = join(import.meta.dirname, '../..')
const bitcoinSource = 'packages/bitcoin/src/wallet/answer.js'

const vitest = `node ${root}/node_modules/vitest/vitest.mjs run --reporter=${import.meta.dirname}/reporter.ts`
/** A literal tag here would make the long tier load this file. */
const longOptions = `{ tags: ['${longTag}'] }`
const testFile = (body: string) => `import { expect, test } from 'vitest'\n${body}`
const manifest = (name: string) => JSON.stringify({ name, type: 'module' })
const stageNames = ['lint', 'bitcoin', 'lab']

const files = {
  '.gitignore': 'node_modules\n.ci/failed*\n',
  '.ci/install-tools': `#!/bin/sh
mkdir -p node_modules/.cache/tools && echo curl > node_modules/.cache/tools/installed.txt
echo "installing $*"`,
  '.ci/lint-other-languages': '#!/bin/sh',
  'package.json': JSON.stringify({
    type: 'module',
    scripts: {
      lint: 'true',
      typecheck: `node --check ${bitcoinSource}`,
      test: `${vitest} --project quick`,
      'test:slow': `${vitest} --project slow`,
      'test:long': `${vitest} --project long`,
    },
  }),
  'vitest.config.js': `const project = (name, files, options) => ({
      test: {
        name,
        include: [files],
        tags: [{ name: 'long' }],
        setupFiles: ['${root}/tests/setup/each-file.ts'],
        ...options,
      },
    })
    export default { test: { projects: [
      project('quick', '**/+([a-z]).test.js'),
      project('slow', '**/*.slow.test.js', { tagsFilter: ['!long'] }),
      project('long', '**/*.slow.test.js', { tagsFilter: ['long'] }),
    ] } }`,
  'packages/bitcoin/package.json': manifest('bitcoin'),
  'packages/lab/package.json': manifest('lab'),
  [bitcoinSource]: 'export const answer = 1',
  'packages/bitcoin/src/wallet/answer.test.js': testFile(`import { answer } from './answer.js'
    test('the answer is 1', () => expect(answer).toBe(1))`),
  'packages/lab/src/page.test.js': testFile(`test('it passes', () => console.log('noise'))
    test.skip('it is drawn (needs Chromium)', () => {})`),
}

function repository() {
  const folder = temporaryFolder()
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
    if (text.startsWith('#!')) chmodSync(join(folder, path), 0o755)
  }
  const git = (...words: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...words], {
      cwd: folder,
    })
  for (const [path, text] of Object.entries(files)) write(path, text)
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(join(root, 'node_modules/vitest'), join(folder, 'node_modules/vitest'))
  git('init', '--quiet')
  git('add', '.')
  git('commit', '--quiet', '--no-gpg-sign', '--message', 'Begin')
  const ci = (...words: string[]) =>
    spawnSync(process.execPath, [join(import.meta.dirname, 'main.ts'), ...words], {
      cwd: folder,
      encoding: 'utf8',
      env: { ...process.env, NO_COLOR: '1' },
    })
  const listed = (...words: string[]) => ci('--list', ...words).stdout.match(/^\S+/gm)
  return { folder, write, git, ci, listed }
}

const ending = (status: number, lastLine: string) => ({
  status,
  stdout: expect.stringMatching(new RegExp(`^${lastLine}\\n$(?!.)`, 'ms')),
})

test('a whole run calls npm test, which names no passing file, and says why it skipped a test', () => {
  const result = repository().ci()
  expect(result).toMatchObject(ending(0, '2 passed, 0 failed, 1 skipped'))
  expect(result.stdout).toContain('Skipped 1 in page.test.js (needs Chromium)\n')
  expect(result.stdout).toContain('npm test took')
  expect(result.stdout).not.toMatch(/noise|✓|Not run/)
})

test.runIf(process.platform === 'linux')(
  'a run lists its slowest files first, and counts the processes that a file starts (needs Linux)',
  () => {
    const { write, ci } = repository()
    const burn = 'while (process.cpuUsage().user < 1e6);'
    write(
      'packages/lab/src/burn.test.js',
      testFile(`import { execFileSync } from 'node:child_process'
      test('it computes', () => { execFileSync(process.execPath, ['--eval', '${burn}']) }, 600_000)`),
    )
    const rows = [...ci('lab').stdout.matchAll(/^ +([\d.]+) s +(\S+)$/gm)]
    const seconds = new Map(rows.map(([, time, file]) => [file, Number(time)]))
    expect(seconds.size).toBe(2)
    expect([...seconds.values()]).toEqual([...seconds.values()].sort((left, right) => right - left))
    // The child computes until it has used this much, however fast or busy the machine is.
    expect(seconds.get('packages/lab/src/burn.test.js')).toBeGreaterThanOrEqual(1)
  },
)

test('a tagged test runs only in the long tier of its stage, which has its own tools and failures', () => {
  const { write, ci, listed } = repository()
  write(
    'packages/bitcoin/src/wallet/search.slow.test.js',
    testFile(`test('it replays', () => {})
      test('it searches', ${longOptions}, () => expect(1).toBe(2))`),
  )
  const inCi = ci('bitcoin')
  expect(inCi).toMatchObject(ending(0, '2 passed, 0 failed'))
  expect(inCi.stdout).toMatch(/^installing --only bitcoin-clients (?!.*btcd)/m)

  const long = ci('long', 'bitcoin')
  expect(long).toMatchObject(ending(1, '0 passed, 1 failed'))
  expect(long.stdout).toMatch(/^installing --only .*btcd-judge/m)
  expect(long.stdout).toContain('Repeat with .ci/run long --failed')
  expect(listed('long', '--failed')).toEqual(['bitcoin'])
  expect(listed('--failed')).toEqual(['lint'])
})

test('a stage that has only long tests does not pass without them', () => {
  const { write, ci, listed } = repository()
  write('tests/locks/real.long.test.js', '')
  expect(ci('tests', 'lab')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('long tests'),
  })
  expect(listed()).not.toContain('tests')
  expect(listed('long')).toEqual(['tests'])
  expect(ci('long', '--failed')).toMatchObject({
    status: 0,
    stdout: '',
    stderr: 'No stage is chosen.\n',
  })
})

test('npm test ends with one line on the skipped tests and the command for the rest', () => {
  const result = spawnSync('npm', ['test'], { cwd: repository().folder, encoding: 'utf8' })
  expect(result).toMatchObject(ending(0, 'Skipped 1 that need [^\\n]* \\.ci/run'))
  expect(result.stdout).not.toContain('Chromium')
})

test('--since finds an uncommitted break, and --failed repeats its stage until it passes', () => {
  const { write, ci, listed } = repository()
  write(bitcoinSource, 'export const answer = 2')
  const broken = ci('--since', 'HEAD')
  expect(broken).toMatchObject(ending(1, '0 passed, 1 failed'))
  expect(broken.stdout).toContain(
    'answer.test.js: the answer is 1\n  expected 2 to be 1 // Object.is equality\nNot passed: bitcoin.',
  )
  expect(broken.stderr).toContain('expected 2 to be 1')

  expect(ci('lab')).toMatchObject(ending(0, '1 passed, 0 failed, 1 skipped'))
  expect(listed('--failed')).toEqual(['lint', 'bitcoin'])

  write(bitcoinSource, 'export const answer = 1')
  expect(ci('--failed')).toMatchObject(ending(0, '1 passed, 0 failed'))
  expect(listed('--failed')).toEqual(['lint'])
})

test('an unhandled error is not hidden by a failed test of another stage', () => {
  const { write, ci, listed } = repository()
  write(bitcoinSource, 'export const answer = 2')
  write(
    'packages/lab/src/page.test.js',
    testFile(
      `test('it passes', () => { Promise.reject(new Error('unhandled')); return new Promise(setImmediate) })`,
    ),
  )
  expect(ci('bitcoin', 'lab')).toMatchObject(ending(1, '1 passed, 2 failed'))
  expect(listed('--failed')).toEqual(['lint', 'bitcoin', 'lab'])
})

test('a type error stops the run before the tests, and leaves its stages to --failed', () => {
  const { write, ci, listed } = repository()
  write(bitcoinSource, 'export const answer =')
  const result = ci()
  expect(result).toMatchObject(ending(1, '0 passed, 1 failed'))
  expect(result.stdout).not.toContain('npm test')
  expect(listed('--failed')).toEqual(stageNames)
})

test('--since sees both names of a moved file, and a file that git does not track yet', () => {
  const { write, git, listed } = repository()
  git('mv', bitcoinSource, 'packages/lab/src/é.js')
  git('commit', '--quiet', '--no-gpg-sign', '--message', 'Move')
  expect(listed('--since', 'HEAD~')).toEqual(stageNames)
  expect(listed('--since', 'HEAD')).toEqual(['lint'])
  write('unknown.txt', '')
  expect(listed('--since', 'HEAD')).toEqual(stageNames)
})

test.for([
  [['bitcion'], 'there is no stage "bitcion"'],
  [['--since', 'nowhere'], 'there is no commit "nowhere"'],
  [['--since'], "'--since <value>' argument missing"],
  [['--quick'], "Unknown option '--quick'"],
  [['long', 'lab'], 'there are no long tests in lab'],
] as const)('%j is refused in one line', ([words, message]) => {
  const { status, stdout, stderr } = repository().ci(...words)
  expect({ status, stdout, lines: stderr.trimEnd().split('\n') }).toEqual({
    status: 2,
    stdout: '',
    lines: [expect.stringContaining(message)],
  })
})
