// A stored plan or trace lists its faults, so it cannot show that a search has stopped drawing them. These searches have
// no such file. Each found its bug with the release that it names, from the same files and flags, after the upgrade
// steps. No case names a seed, since seeds may change between releases.

import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { quorateIn } from '../../packages/cli/src/testing/command.ts'
import { temporaryFolder } from '../../packages/operating-system/src/testing/temporary-folder.ts'
import { projectOf } from './testing/released-files.ts'

const noRetries = 'test -w broadcast --bin no-retries.mjs --node-count 3 --nemesis partition'
const noErrorHandler = 'test ./no-error-handler.system.mjs --time-limit 10'
const threeServers = 'test ./three-servers.system.mjs --no-shrink'

const searches: [release: string, line: string, programs: string | undefined, bug: string][] = [
  ['0.1.0', 'check raft+two-votes-in-a-term', undefined, 'election safety'],
  [
    '0.1.0',
    'sweep raft+vote-not-persisted --chaos --runs 20 --threads 1',
    undefined,
    'vote durability',
  ],
  ['0.2.0', 'check ./first-come.ts', '0.2.0/programs', 'agreement'],
  [
    '0.3.0',
    `${noRetries} --time-limit 10 --test-count 5 --no-shrink`,
    '0.3.0/programs',
    'no message is lost',
  ],
  ['0.4.0', `${noRetries} --budget 1m --no-shrink`, '0.3.0/programs', 'no message is lost'],
  ['0.5.0', 'check ./aura.ts', '0.5.0/programs', 'finalised blocks agree'],
  ['0.6.0', `${noErrorHandler} --test-count 8 --no-shrink`, '0.6.0/programs', 'read ECONNRESET'],
  [
    '0.6.0',
    `${noErrorHandler} --test-count 8 --nemesis partition,reset --no-shrink`,
    '0.6.0/programs',
    'read ECONNRESET',
  ],
  ['0.6.0', threeServers, '0.6.0/programs', 'read ECONNRESET'],
  ['0.6.0', 'test ./register.system.ts --no-shrink', '0.6.0/programs', 'replies are linearizable'],
  [
    '0.7.0',
    'test ./billing.system.ts --no-shrink',
    '0.7.0/programs/billing',
    'one holder at a time',
  ],
]

/** The changelog's step for the member `nemeses`, which the systems of 0.6.0 have. */
function upgradeSystems(folder: string): void {
  for (const file of globSync(join(folder, '*.system.mjs'))) {
    const text = readFileSync(file, 'utf8')
    writeFileSync(file, text.replace("nemeses: ['partition'", "faults: ['partition', 'reset'"))
  }
}

test.for(searches)('a search of %s still finds its bug: %s', async ([, line, programs, bug]) => {
  const folder = programs === undefined ? temporaryFolder() : projectOf(programs)
  upgradeSystems(folder)
  const { exitCode, stdout, stderr } = await quorateIn(folder, ...line.split(' '))
  expect(exitCode, stdout + stderr).toBe(1)
  expect(stdout).toContain(bug)
})
