import { expect, test } from 'vitest'
import { stagesAffectedBy } from './changes.ts'
import { stageNames } from './stages.ts'

const stagesFor = (...paths: string[]) => [...stagesAffectedBy(paths).keys()]

test('a test file chooses only its own stage', () => {
  expect(stagesFor('packages/primitives/src/any.test.ts')).toEqual(['primitives'])
  expect(stagesFor('tests/locks/any.long.test.ts')).toEqual(['tests'])
})

test('a package chooses the stages that import it, and not those that it imports', () => {
  expect(stagesFor('packages/primitives/src/any.ts')).toEqual(stageNames)
  const chosen = stagesFor('packages/bitcoin/src/any.ts')
  expect(chosen).toEqual(expect.arrayContaining(['bitcoin', 'public-api', 'cli', 'bench', 'tests']))
  expect(chosen).not.toContain('bitcoin-rules')
})

test.for([
  ['simulator', 'protocols', 'import it'],
  ['simulator', 'histories', "may import another package's testing code, which imports it"],
  ['cli', 'system-tester', 'start the command'],
  ['public-api', 'incentives', 'load an example'],
])('%s chooses %s, whose tests %s', ([changed, stage]) => {
  expect(stagesFor(`packages/${changed}/src/any.ts`)).toContain(stage)
})

test.for(['docs/test/bitcoin-wallet.md', 'docs/scenario.schema.json', 'README.md'])(
  '%s chooses the stages whose tests read pages',
  (page) => {
    const chosen = stagesFor(page)
    expect(chosen).toEqual(
      expect.arrayContaining(['bitcoin', 'simulator', 'cli', 'lab', 'scripts']),
    )
    expect(chosen).not.toContain('protocols')
  },
)

test.for([
  'package-lock.json',
  'bench/bugs/any.ts',
  'examples/job-queue/any.test.ts',
  'scripts/bundle.js',
  'tests/setup/each-file.ts',
  'packages/deleted/src/index.ts',
])('%s, which is in no package, chooses everything', (path) => {
  expect(stagesFor(path)).toEqual(stageNames)
})
