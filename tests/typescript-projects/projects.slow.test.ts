// The real `tsc` and plain Node.js are the judge of the loader: each program must print the same under Quorate as it
// does when it is compiled and run in its own project. Each archive in testing/projects is one project, in the format
// that testing/archive.ts describes. The name of a file in a project says how the test runs it:
//
// - `*.main.ts` is the script of a role's `command`.
// - `*.crash.ts` is such a script too, and ends with an uncaught error.
// - `*.system.ts` is a system file. Quorate imports it, and calls `start` of its role `server`.
//
// CORPUS_NODE is the path of another Node.js, which then runs both Quorate and the compiled programs.

import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { programsOf, readProjects } from './testing/archive.ts'
import { comparable, comparableCrash, folderPrefix } from './testing/output.ts'
import { QuorateRuns } from './testing/quorate-runs.ts'
import { ReferenceRuns } from './testing/reference-runs.ts'

/** These are variations of projects that run in CI. */
const longProjects = [
  'base-url',
  'commonjs-node16',
  'extends-file',
  'jsx-factory',
  'nest-typescript-6',
  'nest-typescript-7',
]

for (const project of readProjects()) {
  describe(project.name, longUnless(!longProjects.includes(project.name)), () => {
    let folder: string
    let reference: ReferenceRuns
    let quorate: QuorateRuns

    // Quorate gets a copy of its own, so that it cannot load what `tsc` has written.
    beforeAll(async () => {
      folder = mkdtempSync(join(realpathSync(tmpdir()), folderPrefix))
      reference = await ReferenceRuns.compile(project, join(folder, 'reference'))
      quorate = new QuorateRuns(project, join(folder, 'quorate'))
    })
    afterAll(() => rmSync(folder, { recursive: true, force: true }))

    for (const program of programsOf(project, 'main'))
      test(program, async () => {
        const expected = await reference.script(program, 0)
        expect(comparable(await quorate.script(program))).toBe(comparable(expected))
      })

    for (const program of programsOf(project, 'crash'))
      test(program, async () => {
        const expected = await reference.script(program, 1)
        expect(comparableCrash(await quorate.crash(program))).toBe(comparableCrash(expected))
      })

    for (const program of programsOf(project, 'system'))
      test(program, async () => {
        const { imported, started } = await reference.system(program)
        const { command, server } = await quorate.system(program)
        expect(comparable(server), 'in the server’s process').toBe(comparable(started))
        expect(comparable(command), 'in Quorate’s own process').toContain(comparable(imported))
      })
  })
}
