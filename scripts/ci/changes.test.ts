import { expect, test } from 'vitest'
import { stagesAffectedBy } from './changes.ts'
import { stageNames } from './stages.ts'

const stagesFor = (...paths: string[]) => [...stagesAffectedBy(paths).keys()]

/** These stages try the product as a whole. */
const wholeProduct = ['commands', 'manual', 'releases', 'package']

test("a change of a job's code chooses its stage, and those of the whole product", () => {
  expect(stagesFor('packages/bitcoin/src/wallet/wallet.ts')).toEqual(['bitcoin', ...wholeProduct])
  expect(stagesFor('packages/lab/src/book/chapters/raft.tsx')).toEqual(['lab', ...wholeProduct])
})

test('a change in a lower layer chooses the stages above it, but not the other way round', () => {
  expect(stagesFor('packages/cluster/src/storage/any.ts')).toContain('bitcoin')
  expect(stagesFor('packages/cluster/src/etcd/any.ts')).not.toContain('bitcoin')
  expect(stagesFor('packages/core/src/base/any.ts')).toEqual(stageNames.slice(1))
})

test('a file that is in no layer chooses every stage that uses its package', () => {
  expect(stagesFor('packages/cluster/src/index.ts')).toEqual(
    expect.arrayContaining(['bitcoin', 'cluster', 'design']),
  )
})

test('a test file chooses only its own stage', () => {
  expect(stagesFor('packages/core/src/base/any.test.ts')).toEqual(['protocols'])
  expect(stagesFor('packages/core/src/user-chains/any.slow.test.ts')).toEqual(['user-chains'])
})

test('a page chooses the manual, and the stages whose tests read it', () => {
  expect(stagesFor('CONTRIBUTING.md', 'CHANGELOG.md')).toEqual(['manual'])
  expect(stagesFor('packages/core/src/model/README.md')).toEqual(['manual'])
  expect(stagesFor('docs/bitcoin.md')).toEqual(['bitcoin', 'lab', 'manual'])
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
