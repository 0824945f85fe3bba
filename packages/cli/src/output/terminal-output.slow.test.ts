import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorate, start } from '../testing/command.ts'

const attack = '\x1b[31mred\x1b]0;title\x07\x9b2J\u202e'

const sequence = String.raw`\x1b\[`
const styles = new RegExp(`${sequence}\\d+m`, 'g')

test.each([
  ['without', (words: string[]) => quorate(...words)],
  ['with', (words: string[]) => start(words, { FORCE_COLOR: '1' }).result],
])('a user’s text cannot control the terminal, %s colour', async (_, run) => {
  const folder = temporaryFolder()
  const network = join(folder, `${attack.replaceAll('/', '')}.json`)
  writeFileSync(network, JSON.stringify({ name: attack, regions: [attack], roundTripMs: [[1]] }))
  const scenario = join(folder, 'scenario.json')
  writeFileSync(
    scenario,
    JSON.stringify({ title: attack, protocol: 'paxos', expect: { verdict: 'violated' } }),
  )
  const commands = [
    ['run', scenario, '--network', network],
    ['run', scenario, '--network', network, '--json'],
    ['run', `${attack}`],
    ['run', join(folder, `${attack}.yaml`)],
    ['run', 'raft', '--fault', attack],
    ['list', attack],
    [attack],
  ]
  for (const words of commands) {
    const { stdout, stderr } = await run(words)
    const written = `${stdout}${stderr}`
    expect(written).toContain('red')
    expect(written).not.toContain('\x1b[31mred')
    expect(written.replace(styles, '')).not.toMatch(/[^\P{Cc}\n]|\u202e/u)
    if (words.includes('--json')) {
      const report = JSON.parse(stdout)
      expect([report.scenario.title, report.scenario.network.name]).toEqual([attack, attack])
    }
  }
})
