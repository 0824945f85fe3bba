import { expect, test } from 'vitest'
import { stagesAffectedBy } from './changes.ts'
import { stageNames } from './stages.ts'

const stagesFor = (...paths: string[]) => [...stagesAffectedBy(paths).keys()]

/** These stages try the product as a whole. */
const wholeProduct = ['commands', 'rewrites', 'manual', 'releases', 'benchmarks']

test("a change of a job's code chooses its stage, and those of the whole product", () => {
  expect(stagesFor('packages/cli/src/bitcoind/flags.ts')).toEqual(['bitcoin', ...wholeProduct])
  expect(stagesFor('packages/lab/src/book/chapters/raft.tsx')).toEqual(['lab', ...wholeProduct])
})

test('a change in a lower layer chooses the stages above it, but not the other way round', () => {
  expect(stagesFor('packages/cluster/src/storage/any.ts')).toContain('bitcoin')
  expect(stagesFor('packages/cluster/src/etcd/any.ts')).not.toContain('bitcoin')
  expect(stagesFor('packages/core/src/base/any.ts')).toEqual(
    stageNames.filter((name) => name !== 'lint' && name !== 'package'),
  )
})

test("a job's code in a lower layer chooses only the stages that list it", () => {
  const chosen = stagesFor('packages/core/src/comparison/any.ts')
  expect(chosen).toEqual(expect.arrayContaining(['comparison', 'incentives']))
  expect(chosen).not.toContain('user-systems')
})

test('a listed folder does not include a subfolder with another owner, or its test code', () => {
  expect(stagesFor('packages/core/src/user-chains/any.ts')).toContain('check')
  expect(stagesFor('packages/core/src/user-chains/incentives/any.ts')).not.toContain('check')
  expect(stagesFor('packages/cli/src/user-files/any.ts')).toContain('check')
  expect(stagesFor('packages/cli/src/user-files/testing/any.ts')).not.toContain('check')
})

test.for([
  'packages/core/src/index.ts',
  'packages/core/src/model-checker/index.ts',
  'packages/cluster/src/supervisor/node-process.ts',
  'packages/cli/bin/quorate.js',
  'packages/engines/src/user-files/module-hooks.ts',
])('%s can break an installation, so it chooses the stage package', (path) => {
  expect(stagesFor(path)).toContain('package')
})

test("the linters' settings choose only the linters", () => {
  expect(stagesFor('knip.json', 'packages/core/layers.json')).toEqual(['lint'])
})

test('a file that is in no layer chooses every stage that uses its package', () => {
  expect(stagesFor('packages/cluster/src/index.ts')).toEqual(
    expect.arrayContaining(['bitcoin', 'cluster', 'check']),
  )
})

test('a test file chooses only its own stage', () => {
  expect(stagesFor('packages/core/src/base/any.test.ts')).toEqual(['simulator'])
  expect(stagesFor('packages/core/src/user-chains/any.slow.test.ts')).toEqual(['user-chains'])
})

test('a page chooses the manual, and the stages whose tests read it', () => {
  expect(stagesFor('CONTRIBUTING.md', 'CHANGELOG.md')).toEqual(['manual'])
  expect(stagesFor('packages/core/src/model/README.md')).toEqual(['manual'])
  expect(stagesFor('docs/test/bitcoin-wallet.md')).toEqual(['bitcoin', 'lab', 'manual'])
})

test.for([
  'new-folder/file.ts',
  'new-folder/file.test.ts',
  'package-lock.json',
  'vitest.config.ts',
  '.ci/install-tools',
  'scripts/bundle.js',
  'tests/setup/each-file.ts',
  'packages/core/package.json',
  'packages/new/src/index.ts',
])('%s, which no stage lists, chooses everything', (path) => {
  expect(stagesFor(path)).toEqual(stageNames)
})
