import { describe, expect, test } from 'vitest'
import type { Simulator } from '../simulator.ts'
import { type StubServer, stubForms } from '../testing/stub-server.protocol.ts'
import { serverOf, setModeOfAll, stubServerSimulator } from '../testing/stub-server-simulator.ts'
import { Administrator } from './administrator.ts'
import { ClientGroups } from './client-groups.ts'
import { KeyValueWorkload } from './key-value.ts'
import { defaultKeyValueSettings } from './key-value-settings.ts'

const paceMicros = 20_000
const untilMicros = 5_000_000

function start(): { simulator: Simulator; administrator: Administrator } {
  const administrator = new Administrator(stubForms, 0, paceMicros, untilMicros)
  return { administrator, simulator: stubServerSimulator(administrator, 1, { nodes: 5 }) }
}

const asked = (simulator: Simulator): StubServer['asked'] =>
  simulator.hosts
    .flatMap(({ self }) => serverOf(simulator, self).asked)
    .sort((one, other) => one.atMicros - other.atMicros)

describe('an administrator', () => {
  test('periodically requests membership changes and leader transfers until its time is up', () => {
    const { simulator, administrator } = start()
    simulator.advance(8_000_000)
    const changes = asked(simulator)
    // Given the interval and the 2 ms round trip, 227 changes are due. Some of them are requested twice.
    expect(Math.abs(administrator.granted - 227)).toBeLessThan(60)
    expect(administrator.granted / changes.length).toBeGreaterThan(0.8)
    expect(changes.at(-1)?.atMicros).toBeLessThan(untilMicros + 1_000_000)
    const kinds = changes.map(({ command }) => command.kind)
    expect(new Set(kinds)).toEqual(new Set(['configure', 'transfer']))
    const sizes = new Set<number>()
    for (const { command } of changes) {
      if (command.kind !== 'configure') continue
      const { voters, learners } = command
      const members = [...voters, ...learners]
      sizes.add(voters.length)
      expect(voters.length).toBeGreaterThan(0)
      expect(new Set(members).size).toBe(members.length)
      for (const list of [voters, learners]) {
        expect(list).toEqual([...list].sort((one, other) => one - other))
      }
    }
    expect(sizes).toEqual(new Set([1, 2, 3, 4, 5]))
  })

  test('follows a leader hint, and abandons a change after a few attempts', () => {
    const { simulator, administrator } = start()
    for (const id of [1, 2, 3, 4]) serverOf(simulator, id).mode = 'refer'
    simulator.advance(1_000_000)
    expect(administrator.granted).toBeGreaterThan(10)
    expect(administrator.granted / serverOf(simulator, 0).asked.length).toBeGreaterThan(0.8)
    setModeOfAll(simulator, 'drop')
    const before = asked(simulator).length
    simulator.advance(5_000_000)
    const changes = asked(simulator)
      .slice(before)
      .map(({ command }) => JSON.stringify(command))
    const attempts = changes
      .map((change, i) =>
        change === changes[i - 1] ? 0 : changes.slice(i).findIndex((w) => w !== change),
      )
      .filter((length) => length > 0)
    expect(attempts.length).toBeGreaterThan(3)
    expect(attempts.slice(1).every((length) => length % 6 === 0)).toBe(true)
    expect(attempts).toContain(6)
  })
})

test('each group of clients receives only its own replies', () => {
  const settings = { ...defaultKeyValueSettings, clients: 2 }
  const keyValue = new KeyValueWorkload(settings, stubForms)
  const administrator = new Administrator(stubForms, 2, paceMicros, untilMicros)
  const groups = new ClientGroups([
    { workload: keyValue, firstClient: 0 },
    { workload: administrator, firstClient: 2 },
  ])
  const simulator = stubServerSimulator(groups, 3)
  simulator.advance(500_000)
  expect(keyValue.completed).toBeGreaterThan(400)
  expect(administrator.granted).toBeGreaterThan(10)
  for (const { client, command } of asked(simulator)) {
    const ofAdministrator = command.kind === 'configure' || command.kind === 'transfer'
    expect(client % 3 === 2).toBe(ofAdministrator)
  }
})
