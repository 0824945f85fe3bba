import { existsSync, globSync } from 'node:fs'
import { basename, join } from 'node:path'
import { check } from 'quorate/engines'
import { expect, test } from 'vitest'
import { violatedProperty } from './violated-property.ts'

// Each script is a world whose opening leads to the violation. It shows that the bug is real, and that
// the fix removes it, whether or not a search without the script finds the bug.

const folder = join(import.meta.dirname, 'further')
const names = globSync('*.ts', { cwd: folder })
  .map((file) => basename(file, '.ts'))
  .sort()

/** A script that needs a Byzantine node has a module that adds the attack to the protocol. */
function runScript(name: string, fixed: number) {
  const withAttack = join(folder, 'scripts', `${name}.ts`)
  return check(existsSync(withAttack) ? withAttack : join(folder, `${name}.ts`), {
    world: join(folder, 'scripts', `${name}.yaml`),
    parameters: { fixed },
    steps: 0,
    threads: 1,
  })
}

test.for(names)('the script of %s breaks a safety property', async (name) => {
  const result = await runScript(name, 0)
  expect(result.verdict).toBe('violated')
  expect(violatedProperty(result)?.name).toMatch(
    /^(agreement|state-machine safety|linearizability)$/,
  )
})

test.for(names)('the script of %s is harmless with the fix', async (name) => {
  expect((await runScript(name, 1)).verdict).toBe('held')
})
