/** Tests the installed package under the test runners that the manual names. */
import { copyFileSync, existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { jestFiles } from './jest-files.ts'
import { type Project, root } from './project.ts'

/** `.ci/install-tools` installs Jest here. Projects link to the runners, since npm takes half a minute to install them. */
const jestModules = join(root, 'node_modules/.cache/jest/node_modules')
const hasJest = existsSync(jestModules)
const jest = 'node_modules/jest/bin/jest.js'

const runners = {
  'node:test': {
    file: 'quorate.test.mjs',
    mark: 'node:test',
    words: ['--test', '--test-reporter=spec'],
    filter: '--test-name-pattern',
    passed: /pass 3\b/,
  },
  Vitest: {
    file: 'quorate.test.mjs',
    mark: 'vi.setConfig',
    words: ['node_modules/vitest/vitest.mjs', 'run', '--no-color'],
    filter: '--testNamePattern',
    passed: /Tests +3 passed/,
  },
  Jest: {
    file: 'quorate.test.cjs',
    mark: 'jest.setTimeout',
    words: [jest, '--no-color'],
    filter: '--testNamePattern',
    passed: /Tests: +3 passed/,
  },
}
type RunnerName = keyof typeof runners

/** The smallest system that a test can judge: a server with one value, which never changes. */
const system = `import { createServer } from 'node:http'
import { defineSystem } from 'quorate/system'

const value: number = 1
export default defineSystem({
  roles: {
    server: {
      start: ({ port }) => void createServer((_, out) => out.end(String(value))).listen(port, '127.0.0.1'),
    },
  },
  clients: 1,
  faults: ['pause'],
  client: ({ server }) => ({ get: async () => (await fetch('http://127.0.0.1:' + server.port)).json() }),
  requests: () => () => ({ type: 'get' }),
  model: { initial: value, step: () => [value, value] },
})
`

/** Declares the tests. A runner that a job keeps alive never exits, so its test times out. */
export function testWithRunners(
  newProject: () => Project,
  names: readonly RunnerName[] = ['node:test', 'Vitest', 'Jest'],
): void {
  for (const name of names) {
    const needsJest = name === 'Jest'
    test.runIf(hasJest || !needsJest)(
      `the manual's tests pass under ${name}, and fail on a violation${needsJest ? ' (needs Jest)' : ''}`,
      () => runManualTests(withRunners(newProject()), name),
    )
  }

  test('require and import give the same instance of the library', async () => {
    const project = newProject()
    const code =
      "import('quorate/engines').then((one) => console.log(one === require('quorate/engines')))"
    expect(await project.run(project.node, ['-e', code])).toEqual({
      exitCode: 0,
      stdout: 'true\n',
      stderr: '',
    })
  })

  test.runIf(hasJest)(
    "Jest's sandbox does not change what a job finds, also with ts-jest (needs Jest)",
    async () => {
      const project = withRunners(newProject())
      for (const [file, text] of Object.entries(jestFiles))
        writeFileSync(join(project.folder, file), text)
      // All files run in one process, where they share Quorate.
      const words = [jest, '--no-color', '--runInBand', '--detectOpenHandles']
      const { exitCode, stderr } = await project.run(project.node, words)
      expect(stderr).toMatch(/Test Suites: 3 passed, 3 total/)
      expect(stderr).not.toMatch(/open handle|warning/i)
      expect(exitCode).toBe(0)
    },
  )
}

function withRunners(project: Project): Project {
  const link = (from: string, name: string) =>
    symlinkSync(join(from, name), join(project.folder, 'node_modules', name))
  link(join(root, 'node_modules'), 'vitest')
  for (const name of hasJest ? ['jest', 'ts-jest', '@types'] : []) link(jestModules, name)
  return project
}

async function runManualTests(project: Project, name: RunnerName): Promise<void> {
  const { file, mark, words, filter, passed } = runners[name]
  const run = async (...more: string[]) => {
    const { exitCode, stdout, stderr } = await project.run(project.node, [...words, ...more])
    return { exitCode, output: stdout + stderr }
  }
  const protocol = join(project.folder, 'my-protocol.ts')
  writeFileSync(join(project.folder, file), manualTests(mark))
  writeFileSync(join(project.folder, 'store.system.ts'), system)
  copyFileSync(join(root, 'examples/protocols/lease-lock.ts'), protocol)
  const { exitCode, output } = await run()
  expect(output).toMatch(passed)
  expect(output).not.toMatch(/warning|did not exit|prevents/i)
  expect(exitCode).toBe(0)

  // The starter violates agreement.
  rmSync(protocol)
  await project.run('quorate', ['new', 'my-protocol'])
  expect(await run(`${filter}=my protocol`)).toEqual({
    exitCode: 1,
    output: expect.stringMatching(/breaks the property ‘agreement’.*node 0 crashes/s),
  })
}

/** The manual's test file, whose imports are replaced with those of the code block that contains `mark`. */
function manualTests(mark: string): string {
  const page = readFileSync(join(root, 'docs/design/simulate.md'), 'utf8')
  const blocks = [...page.matchAll(/^```js\n(.*?)^```$/gms)].map(([, code = '']) => code)
  const [example = ''] = blocks
  const block = blocks.find((code) => code.includes(mark))
  if (block === undefined) throw new Error(`docs/design/simulate.md has no code block with ${mark}`)
  return block === example ? example : block + example.replace(/^import .*\n/gm, '')
}
