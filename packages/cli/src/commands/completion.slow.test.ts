import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import { quorate } from '../testing/command.ts'

async function scriptOf(shell: string): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate('completion', shell)
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' })
  const path = join(temporaryFolder(), 'script')
  writeFileSync(path, stdout)
  return path
}

const has = (shell: string) => spawnSync(shell, ['--version']).status === 0
const lines = (shell: string, program: string) =>
  spawnSync(shell, ['-c', program], { encoding: 'utf8' }).stdout.trimEnd().split('\n')

describe('tab completion', () => {
  test.skipIf(!has('bash'))('in bash (needs bash)', async () => {
    const script = await scriptOf('bash')
    const after = (...words: string[]) =>
      lines(
        'bash',
        `source ${script}; COMP_WORDS=(${words.join(' ')}); COMP_CWORD=${words.length - 1}; _quorate; printf '%s\\n' "\${COMPREPLY[@]}"`,
      )
    expect(after('quorate', 'sw')).toEqual(['sweep'])
    expect(after('quorate', 'run', 'raft', '--no')).toEqual([
      '--nodes',
      '--node-start',
      '--nonce-in-text',
      '--no-shrink',
    ])
    expect(after('quorate', 'run', 'paxos+lo')).toEqual(['paxos+lowest-ballot'])
  })

  test.skipIf(!has('fish'))('in fish, with descriptions (needs fish)', async () => {
    const script = await scriptOf('fish')
    const after = (text: string) => lines('fish', `source ${script}; complete -C '${text}'`)
    expect(after('quorate run raft --nodes')).toEqual(['--nodes\thow many nodes'])
    expect(after('quorate run paxos+lo')).toEqual(['paxos+lowest-ballot'])
  })

  test.skipIf(!has('zsh'))('in zsh, the script loads without errors (needs zsh)', async () => {
    const script = await scriptOf('zsh')
    const { status, stderr } = spawnSync('zsh', ['-f', '-n', script], { encoding: 'utf8' })
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
  })

  test('another shell is refused', async () => {
    expect(await quorate('completion', 'cmd')).toMatchObject({
      exitCode: 2,
      stderr: "quorate: the shell is 'cmd': it must be bash, zsh or fish\n",
    })
  })
})
