import { readFileSync } from 'node:fs'
import { planOf } from '@quorate/core/experiments'
import { expect, test } from 'vitest'
import { scenarioOf, settingsOf } from '../../packages/lab/src/scenario-address.ts'
import { copyOf, released } from './testing/released-files.ts'

/** An address has one scenario, or one for each protocol that it compares. */
function scenariosAt(address: string) {
  const settings = settingsOf(address)
  const compared = new Map(settings).get('compare')?.split(',')
  const shared = settings.filter(([name]) => name !== 'compare' && name !== 'at')
  if (compared === undefined) return [scenarioOf(shared)]
  return compared.map((protocol) => scenarioOf([['protocol', protocol], ...shared]))
}

test.for(released('lab-addresses.json'))('each address in %s has the same scenario', (file) => {
  const earlier = JSON.parse(readFileSync(copyOf(file), 'utf8'))
  for (const [address, expected] of Object.entries(earlier)) {
    const scenarios = scenariosAt(address)
    expect(scenarios, address).toMatchObject([expected].flat())
    for (const scenario of scenarios) expect(() => planOf(scenario), address).not.toThrow()
  }
})
