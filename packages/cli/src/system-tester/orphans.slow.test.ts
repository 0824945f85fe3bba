import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { commandFor } from '@quorate/system-tester/adapters/testing/scripted-node'
import { expect, onTestFinished, test } from 'vitest'
import { start } from '../testing/command.ts'

/** Each node writes its real process id to a file, and then spins, so that it cannot notice anything. */
const spinners = {
  'node.js': `const fs = require('fs')
fs.writeFileSync(process.argv[2], fs.readlinkSync('/proc/self'))
for (;;);`,
  'node.py': `import os, pathlib, sys
pathlib.Path(sys.argv[1]).write_text(os.readlink("/proc/self"))
while True: pass`,
}

const contentsOf = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : '')

test.runIf(process.platform === 'linux').each(Object.entries(spinners))(
  'a spinning %s ends when the harness is killed (needs Linux)',
  async (name, text) => {
    const { bin, directory } = commandFor(name, text)
    const idFile = join(directory, 'id')
    const words = ['test', '-w', 'echo', '--node-count', '1', '--bin', bin, '--', idFile]
    const harness = start(words, { TMPDIR: temporaryFolder() }, directory).process
    onTestFinished(() => void harness.kill('SIGKILL'))
    await expect.poll(() => contentsOf(idFile), { timeout: 60_000 }).toMatch(/^\d+$/)

    harness.kill('SIGKILL')
    // A zombie has ended, though its new parent has not collected it yet.
    const state = () => contentsOf(`/proc/${contentsOf(idFile)}/stat`)
    await expect.poll(state, { timeout: 60_000 }).toMatch(/^$|\) Z /)
  },
)
