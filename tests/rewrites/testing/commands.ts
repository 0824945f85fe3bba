import { basename, dirname } from 'node:path'
import { start } from '../../../packages/cli/src/testing/command.ts'
import type { RewriteName } from './rewrites.ts'
import { input, type Program, rewrittenCopy } from './rewritten-copy.ts'

/** A command on a user's program. */
export interface CommandCase extends Program {
  /** `FILE` stands for the entry. */
  readonly command: string
  /** Every rewrite must give it too. */
  readonly exitCode: number
  /** Whether CI has the time for it. */
  readonly isCheap?: true
}

const protocol = (name: string) => [`examples/protocols/${name}.ts`]
const system = (folder: string, ...others: string[]) =>
  [`${folder}.system`, ...others].map((name) => `examples/systems/${folder}/${name}.ts`)
const oneRun = 'test FILE --runs 1 --for 3s --no-shrink'
const oneFault = 'test FILE --fault loss:0%@0s --for 3s --no-shrink'

export const commandCases: readonly CommandCase[] = [
  {
    files: protocol('register'),
    ownNames: ['stored', 'responders', 'isMajority', 'queried'],
    command: 'run FILE --for 2s',
    exitCode: 0,
    isCheap: true,
  },
  { files: protocol('broadcast'), command: 'run FILE --for 2s', exitCode: 0 },
  { files: protocol('lease-lock'), command: 'run FILE --for 5s', exitCode: 0 },
  {
    files: protocol('register'),
    ownNames: ['stored', 'responders', 'isMajority', 'queried'],
    command: 'check FILE --search deep --steps 5000 --threads 1',
    exitCode: 3,
  },
  {
    // Its bug needs a value that the check has to guess.
    files: [input('rotating-log.mjs')],
    ownNames: ['base', 'total', 'added', 'compactEvery'],
    command: 'check FILE --steps 50000 --threads 1',
    exitCode: 3,
    isCheap: true,
  },
  { files: [input('deadlock.system.mjs')], command: oneRun, exitCode: 1 },
  {
    files: [input('missing-setting.system.mjs')],
    command: oneRun,
    exitCode: 1,
    isCheap: true,
  },
  {
    files: [input('missing-database.system.mjs')],
    command: oneFault,
    exitCode: 2,
  },
  { files: system('register', 'server'), command: oneFault, exitCode: 0 },
  { files: system('editor', 'editor', 'server', 'synchronize'), command: oneFault, exitCode: 0 },
]

export const titleOf = ({ command, files }: CommandCase) =>
  command.replace('FILE', basename(files[0] as string))

export async function outcomeOf(one: CommandCase, rewrite: RewriteName) {
  const entry = rewrittenCopy(one, rewrite)
  const words = one.command.replace('FILE', `./${basename(entry)}`).split(' ')
  const { exitCode, stdout, stderr } = await start([...words, '--json'], {}, dirname(entry)).result
  const verdict: unknown = stdout === '' ? undefined : JSON.parse(stdout).verdict
  return { outcome: { exitCode, verdict }, stderr }
}
