import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { test as testProgram } from '../../job/test.ts'
import { commandFor } from '../testing/scripted-node.ts'

const hasRust = spawnSync('rustc', ['--version']).status === 0 && process.platform === 'linux'

test.runIf(hasRust)(
  'a static binary gets real time, and no power loss (needs rustc and Linux)',
  async () => {
    const waitsForInit = 'fn main() { let _ = std::io::stdin().read_line(&mut String::new()); }'
    const { bin: source, directory } = commandFor('node.rs', waitsForInit)
    const bin = join(directory, 'node')
    execFileSync('rustc', ['-Ctarget-feature=+crt-static', '-o', bin, source])
    const options = { bin, workload: 'echo', nodeCount: 1, timeLimit: 1 }
    expect((await testProgram(options)).realTimeReason).toContain('not dynamically linked')
    await expect(testProgram({ ...options, fault: ['power-loss:0@0.5s+1ms'] })).rejects.toThrow(
      'needs virtual time',
    )
  },
)
