import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import { commands } from './commands.ts'
import { launcher, quorate } from './testing/command.ts'

describe('quorate', () => {
  test('without arguments lists the commands', async () => {
    const { exitCode, stdout, stderr } = await quorate()
    expect([exitCode, stderr]).toEqual([0, ''])
    expect(stdout).toContain('Usage: quorate [options] [command]')
    expect(stdout).toMatch(/Start here:\n {2}quorate lab .*\n {2}quorate up bitcoin /)
    expect((await quorate('--help')).stdout).toBe(stdout)
  })

  test('and each of its commands has help with examples, within 80 columns', async () => {
    for (const args of [[], ...Object.keys(commands).map((name) => [name])]) {
      const { exitCode, stdout, stderr } = await quorate(...args, '--help')
      expect([exitCode, stderr]).toEqual([0, ''])
      expect(stdout).toMatch(/\nExamples?:\n {2}(echo .*)?quorate /)
      for (const line of stdout.split('\n')) expect(line.length, line).toBeLessThanOrEqual(80)
    }
  })

  test('begins the help of a command with many flags with examples and the main flags', async () => {
    const flagCount = (text: string) => text.match(/^ {2}(-\w, )?--/gm)?.length ?? 0
    // These take the flags of other programs, and describe them in their own way.
    const names = Object.keys(commands).filter((name) => !['node', 'etcd'].includes(name))
    for (const name of names) {
      const { stdout } = await quorate(name, '--help')
      if (flagCount(stdout) <= 16) continue
      expect(stdout.match(/^\S.*:$/gm)?.slice(0, 3), name).toEqual([
        'Examples:',
        'Arguments:',
        'Main options:',
      ])
      expect(stdout, `${name} has a flag without a heading`).not.toContain('\nOptions:')
      expect(Math.max(...stdout.split('\n\n').map(flagCount)), name).toBeLessThanOrEqual(10)
    }
  })

  test('check begins with a plain example, after it has defined a world', async () => {
    const { stdout } = await quorate('check', '--help')
    expect(stdout).toContain('\nExamples:\n  quorate check ./my-protocol.ts\n')
    expect(stdout.indexOf('world')).toBe(stdout.indexOf('world is a small configuration'))
  })

  test('test gives the defaults of a system first, and one default for each flag', async () => {
    const { stdout } = await quorate('test', '--help')
    const flags = stdout.split(/\n {2}(?=-)/).map((text) => text.replace(/\s+/g, ' '))
    const helpOf = (flag: string) => flags.find((text) => text.startsWith(`${flag} `))
    expect(flags[1]).toMatch(/^--budget /)
    expect(helpOf('--for')).toContain('(default: 20s. With --bin: 60s')
    expect(helpOf('--rate')).toContain('(default: 10. With --bin: 5')
    expect(helpOf('--runs')).toContain('(default: 30')
    expect(helpOf('--faults')).toContain('(default: partition, kill')
    expect(flags.filter((text) => /default: .*default: /.test(text))).toEqual([])
  })

  test('groups its commands by task', async () => {
    const { stdout } = await quorate('--help')
    expect(stdout).toMatch(/\nUse a running store:\n {2}get +read a key\n/)
    expect(stdout).not.toContain('\nCommands:')
  })

  test("does not load the commands' dependencies to print help", () => {
    const sources = fileURLToPath(new URL('../bin/quorate.js', import.meta.url))
    const hook = `import { registerHooks } from 'node:module'
      const urls = new Set()
      registerHooks({ load: (url, context, next) => (urls.add(url), next(url, context)) })
      process.on('exit', () => process.stderr.write(String(urls.size)))`
    const options = ['--import', `data:text/javascript,${encodeURIComponent(hook)}`]
    const { NODE_OPTIONS: _, ...env } = process.env
    for (const flag of ['--help', '--version']) {
      const words = [...options, sources, flag]
      const { stderr } = spawnSync(process.execPath, words, { env, encoding: 'utf8' })
      expect(Number(stderr)).toBeGreaterThan(10)
      expect(Number(stderr)).toBeLessThan(60)
    }
  })

  test('prints its version', async () => {
    const path = new URL('../package.json', import.meta.url)
    const { version } = JSON.parse(readFileSync(path, 'utf8')) as { version: string }
    expect(await quorate('--version')).toEqual({ exitCode: 0, stdout: `${version}\n`, stderr: '' })
  })

  test.skipIf(!existsSync('/dev/full'))(
    'uses a distinct exit code if the result could not be written (needs /dev/full)',
    () => {
      const { status, stderr } = shell('quorate list > /dev/full')
      expect(status).toBe(2)
      expect(stderr).toBe('quorate: cannot write the result: the disk is full\n')
    },
  )

  test('prints its result even if stderr is closed', () => {
    const file = join(temporaryFolder(), 'results')
    const sweep = `quorate sweep paxos --runs 2 --json --results ${file}`
    const { stdout } = shell(`{ ${sweep} 2>&1 >&3 | true; } 3>&1`)
    expect(JSON.parse(stdout).doneRuns).toBe(2)
  })
})

/** Runs a shell command line in which `quorate` is this command. */
function shell(line: string) {
  const { NODE_OPTIONS: _, ...env } = process.env
  const script = `quorate() { "${process.execPath}" "${launcher}" "$@"; }\n${line}`
  return spawnSync('sh', ['-c', script], { env, encoding: 'utf8' })
}
