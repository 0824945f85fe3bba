import { spawn, spawnSync } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { shellWord } from '@quorate/primitives/shell-word'
import { describe, expect, test } from 'vitest'
import { allPages, shellBlocksOf, unrunCommandsOf } from '../testing/page-shell.ts'

const shells = { bash: ['--norc', '--noprofile', '-i'], zsh: ['-f', '-i'] }
const hasZsh = spawnSync('zsh', ['--version']).status === 0

/** The programs that the pages run. Any other is not found, since the PATH is an empty folder. */
const programs =
  `cat cd cp curl etcd etcdctl grep kill mkdir node npm npx ping quorate quorate-etcd redis-cli
  redis-server rm sed sleep`.split(/\s+/)

/**
 * Types a script into an interactive shell, in which each program only records its arguments. It also prints its name in
 * angle brackets, which shows where a command substitution puts its output.
 * @returns the words of each command
 */
async function paste(shell: keyof typeof shells, script: string): Promise<string[][]> {
  // Only a redirection has a real effect, and it must stay in the temporary folder.
  expect(script).not.toMatch(/ \d?>>? ?\/(?!dev\/null)\w/)
  const folder = temporaryFolder()
  const prelude = `PATH=$HOME
exec 3>&1 >/dev/null
record() { local IFS=$'\\1'; printf '%s\\2' "$*" >&3; echo "<$1>"; }
${programs.map((name) => `function ${name} { record ${name} "$@"; }`).join('\n')}
`
  const child = spawn(shell, shells[shell], {
    cwd: folder,
    env: { PATH: process.env.PATH, HOME: folder },
    // Otherwise the shell would take over the terminal in which the tests run.
    detached: true,
  })
  child.stdin.end(`${prelude}${script}\nwait\n`)
  const [records, errors] = await Promise.all([text(child.stdout), text(child.stderr)])
  // bash also complains that it has no terminal.
  expect(errors.match(/\b(bash|zsh): (?!.*(terminal|job control|ioctl)).*/g)).toBeNull()
  return records
    .split('\x02')
    .slice(0, -1)
    .map((record) => record.split('\x01'))
}

describe.for(['bash', 'zsh'] as const)('pasted into an interactive shell (needs %s)', (shell) => {
  const testInShell = test.runIf(shell === 'bash' || hasZsh)

  testInShell('the README’s commands get the arguments that it shows', async () => {
    expect(await paste(shell, shellBlocksOf('README.md').join(''))).toEqual(
      [
        'npm ci',
        'npm start',
        'npm ci',
        'npm test',
        'npx quorate lab',
        'npx quorate up bitcoin --data coins --detach',
        ['npx', 'quorate', 'submit', 'alice pays bob 5', '--data', 'coins'],
        'npx quorate down --data coins',
        'npx quorate new store --system',
        'npx quorate test ./store.system.ts',
        'npx quorate up raft --nodes 3 --detach',
        'npx quorate put greeting hello',
        'npx quorate status --leader',
        'cat quorate-data/<npx>.pid',
        'kill -9 <cat>',
        'npx quorate get greeting',
        'npx quorate down',
      ].map((line) => (Array.isArray(line) ? line : line.split(' '))),
    )
  })

  testInShell('a command that Quorate prints keeps its words', async () => {
    const words = [
      '',
      '=sh',
      'a=b',
      '%1',
      'a b',
      "it's",
      ...'#~*?!^&|;<>$`\\"',
      '!!',
      '[a]',
      '{a,b}',
    ]
    const command = `quorate ${words.map(shellWord).join(' ')}`
    expect(await paste(shell, command)).toEqual([['quorate', ...words]])
  })
})

test.runIf(hasZsh)(
  'the manual’s commands get the same arguments in zsh as in bash (needs zsh)',
  async () => {
    for (const page of allPages().filter((path) => path.startsWith('docs/'))) {
      const script = [...shellBlocksOf(page), ...unrunCommandsOf(page)].join('')
      if (script === '') continue
      const [inBash, inZsh] = await Promise.all([paste('bash', script), paste('zsh', script)])
      expect.soft(comparable(inZsh), page).toEqual(comparable(inBash))
    }
  },
)

/** Process ids vary, and so does the order of commands in a pipeline or in the background. */
function comparable(commands: readonly string[][]): string[] {
  return commands
    .map((words) => words.map(shellWord).join(' '))
    .map((line) => line.replace(/^kill \d+$/, 'kill PID'))
    .sort()
}
