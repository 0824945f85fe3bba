import { expect, test } from 'vitest'
import { memoized } from '../../packages/primitives/src/testing/memoized.ts'
import { stagesAffectedBy } from './changes.ts'
import { lintStage, packageStage, stageNames, stageOf, stages } from './stages.ts'
import { gitPaths, testFiles, testFilesOf } from './test-files.ts'
import { filesUsedBy } from './testing/used-files.ts'

test('every test file belongs to a stage, and every stage has tests', () => {
  const files = testFiles()
  expect(files.filter((file) => stageOf(file) === undefined)).toEqual([])
  expect(new Set(files.map(stageOf))).toEqual(new Set(stageNames))
})

test('every path that a stage lists exists', () => {
  const files = gitPaths('ls-files', '--cached', '--others', '--exclude-standard')
  const listed = new Set(Object.values(stages).flatMap(({ owns, uses }) => [...owns, ...uses]))
  expect([...listed].filter((path) => !files.some((file) => file.startsWith(path)))).toEqual([])
})

const tests = [...testFilesOf('test'), ...testFilesOf('test:slow')]
const stagesFor = memoized((file: string) => stagesAffectedBy([file]))

test.for(stageNames.filter((name) => name !== lintStage && name !== packageStage))(
  'a change of anything that the tests of %s use chooses that stage',
  (stage) => {
    // `filesUsedBy` cannot find the commands that a page or a script starts, so all listed commands count.
    const listed = [...(stages[stage]?.owns ?? []), ...(stages[stage]?.uses ?? [])]
    const commands = listed
      .filter((path) => /\/commands\/[\w-]+\.$/.test(path))
      .map((path) => `${path}ts`)
    if (listed.includes('packages/cli/bin/')) commands.push('packages/cli/src/main.ts')
    const used = filesUsedBy([...tests.filter((file) => stageOf(file) === stage), ...commands])
    const missing = [...used].filter((file) => !stagesFor(file).has(stage))
    expect(missing, `add these to "uses" of ${stage} in scripts/ci/stages.ts`).toEqual([])
  },
)
