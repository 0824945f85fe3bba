import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { runInShell } from '../testing/page-shell.ts'

const page = readFileSync(new URL('../../../../docs/test/any-language.md', import.meta.url), 'utf8')
const pythonFound = spawnSync('python3', ['--version']).status === 0
const separator = '--- end of a step ---'

test.skipIf(!pythonFound)(
  'each step of the tutorial prints the lines that follow it (needs python3)',
  async () => {
    const [tutorial = ''] = page.split('\n## Inject faults\n')
    const steps = tutorial.split(/^```sh\n/m).slice(1)
    const script = steps.map((step) => `${step.split('```')[0]}echo '${separator}'`)
    // One step fails, as it should.
    const printed = await runInShell(`set +e\n${script.join('\n')}`)
    const outputs = printed.join('\n').split(separator)

    expect(steps).toHaveLength(5)
    for (const [index, step] of steps.entries()) {
      const blocks = Array.from(step.matchAll(/^```text\n(.*?)\n```$/gms), ([, text = '']) => text)
      expect(blocks).not.toEqual([])
      for (const line of blocks.join('\n').split('\n')) expect(outputs[index]).toContain(line)
    }
  },
)
